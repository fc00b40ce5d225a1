#include "tools/decentctl/hook/transcript/transcripts.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <string_view>
#include <utility>

#include "absl/time/clock.h"
#include "tools/decentctl/hook/transcript/live_lines.h"

namespace decentd::hook {
namespace {

constexpr absl::Duration kFirstWrite = absl::Milliseconds(500);
constexpr size_t kNewTranscriptBytes = 24 * 1024;

// Transcripts reach hundreds of megabytes, of which few are parsed.
class MappedFile {
 public:
  explicit MappedFile(const std::filesystem::path& path) {
    const int file = open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0) return;
    struct stat status {};
    if (fstat(file, &status) == 0 && S_ISREG(status.st_mode)) {
      size_ = static_cast<size_t>(status.st_size);
      data_ = mmap(nullptr, size_, PROT_READ, MAP_PRIVATE, file, 0);
    }
    close(file);
  }
  ~MappedFile() {
    if (data_ != MAP_FAILED) munmap(data_, size_);
  }
  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;

  std::string_view text() const {
    return data_ == MAP_FAILED ? "" : std::string_view(static_cast<const char*>(data_), size_);
  }

 private:
  void* data_ = MAP_FAILED;
  size_t size_ = 0;
};

// Empty if no file below the folder has such a name.
std::filesystem::path FileEndingIn(const std::filesystem::path& folder, const std::string& end) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(folder, error), last; !error && at != last;
       at.increment(error)) {
    if (at->path().filename().native().ends_with(end)) return at->path();
  }
  return {};
}

}  // namespace

CallContext ReadContext(const Event& event, const std::vector<SkippedEdit>& edits, Masker& masker) {
  std::filesystem::path of_user = event.transcript, of_subagent;
  if (!event.subagent.empty() && event.agent == Agent::kCodex) {
    // The event names the subagent's file, in sessions/YEAR/MONTH/DAY.
    of_subagent = std::exchange(of_user, {});
    std::filesystem::path folder = of_subagent;
    for (int level = 0; level < 4 && of_user.empty() && !event.session.empty(); ++level) {
      folder = folder.parent_path();
      of_user = FileEndingIn(folder, "-" + event.session + ".jsonl");
    }
    if (of_user == of_subagent) of_subagent.clear();
  } else if (!event.subagent.empty()) {
    of_subagent = FileEndingIn(of_user.parent_path() / of_user.stem() / "subagents",
                               "agent-" + event.subagent + ".jsonl");
  }
  // Claude Code writes in the background, so a fast model's first call can precede the task.
  const absl::Time deadline = absl::Now() + kFirstWrite;
  for (;; absl::SleepFor(absl::Milliseconds(10))) {
    const MappedFile file(of_user), second(of_subagent);
    CallContext context = ContextOf(event, {file.text(), second.text(), edits}, masker);
    const bool is_new = !of_user.empty() && file.text().size() < kNewTranscriptBytes;
    if (context.has_task || !is_new || absl::Now() >= deadline) return context;
  }
}

std::string ReadStartFolder(const Event& event) {
  return StartFolderIn(MappedFile(event.transcript).text());
}

}  // namespace decentd::hook
