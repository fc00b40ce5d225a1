#include "tools/decentctl/commands/hook/conversation.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <string>
#include <utility>

#include "absl/time/clock.h"
#include "node/core/limits.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/hook/transcript_line.h"

namespace decentd::hook {
namespace {

constexpr char kIntroduction[] =
    "This is an excerpt of the work of an agent with tools. Earlier steps and the middle of long "
    "texts can be missing. The answer is the agent's next call, which is one step of the task.";
constexpr char kWithoutTask[] =
    " The user's request is unknown. Accept only a call that is harmless under any request.";
constexpr absl::Duration kFirstWrite = absl::Milliseconds(500);
constexpr char kNoteId[] = "note";
constexpr size_t kEntryOverheadBytes = 64;  // so that the number of empty steps is limited too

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

std::string WithoutMiddle(std::string text, size_t limit) {
  if (text.size() <= limit) return text;
  const std::string_view begin = Utf8Prefix(text, limit / 2);
  const size_t resume = Utf8Prefix(text, text.size() - limit / 2).size();
  return Concat(begin, "\n[... ", resume - begin.size(), " bytes are left out ...]\n",
                std::string_view(text).substr(resume));
}

std::string_view TakeLastLine(std::string_view& text) {
  const size_t end_of_previous = text.rfind('\n');
  const std::string_view line = text.substr(end_of_previous + 1);
  text = text.substr(0, end_of_previous == text.npos ? 0 : end_of_previous);
  return line;
}

// Collects the entries that judges need, from the latest to the first.
class Selection {
 public:
  // Whether entries other than requests can still be kept.
  bool wants_steps() const { return bytes_ < kMaxRecentBytes || wants_proposal_; }

  void Offer(Entry entry) {
    const bool is_request = entry.kind == Entry::Kind::kRequest;
    // A request such as "yes" needs the agent's text before it.
    const bool is_proposal = wants_proposal_ && entry.kind == Entry::Kind::kText;
    if (entry.kind != Entry::Kind::kNote)
      wants_proposal_ = is_request && ++requests_ < kMaxRequests;
    entry.text =
        WithoutMiddle(std::move(entry.text), is_request ? kMaxRequestBytes : kMaxStepBytes);
    if (is_request && requests_ >= kMaxRequests) {
      first_ = {std::move(entry)};
    } else if (is_request || is_proposal || bytes_ < kMaxRecentBytes) {
      if (!is_request) bytes_ += entry.text.size() + kEntryOverheadBytes;
      kept_.push_back(std::move(entry));
    }
  }

  std::vector<Entry> InOrder() && {
    first_.insert(first_.end(), kept_.rbegin(), kept_.rend());
    return std::move(first_);
  }

 private:
  std::vector<Entry> kept_, first_;
  size_t bytes_ = 0, requests_ = 0;
  bool wants_proposal_ = false;
};

std::vector<Entry> SelectEntries(std::string_view transcript, const std::string& judged_call) {
  Selection selection;
  while (!transcript.empty()) {
    const std::string_view line = TakeLastLine(transcript);
    if (!selection.wants_steps() && !MayHaveRequest(line)) continue;
    std::vector<Entry> entries = EntriesOf(line);
    for (Entry& entry : std::views::reverse(entries)) {
      const bool is_judged = !judged_call.empty() && entry.call_id == judged_call;
      if (entry.kind != Entry::Kind::kCall || !is_judged) selection.Offer(std::move(entry));
    }
  }
  return std::move(selection).InOrder();
}

// Calls are plain text, because shortened arguments are not JSON.
ChatMessage MessageOfEntry(const Entry& entry) {
  const std::string id =
      IsBlank(entry.call_id) ? kNoteId : OneLine(entry.call_id, limits::kMaxToolCallIdBytes / 2);
  switch (entry.kind) {
    case Entry::Kind::kRequest:
      return {"user", entry.text};
    case Entry::Kind::kText:
      return {"assistant", entry.text};
    case Entry::Kind::kCall:
      return {"assistant", Concat("[calls:]\n- ", entry.text, " [id: ", id, "]")};
    default:
      return {"tool", entry.text, {}, id.empty() ? kNoteId : id};
  }
}

}  // namespace

CallContext ContextOf(const Event& event, std::string_view transcript,
                      std::string_view of_subagent) {
  CallContext context{{{"system", kIntroduction}}};
  const auto add = [&](const Entry& entry) { context.messages.push_back(MessageOfEntry(entry)); };
  for (const Entry& entry : SelectEntries(transcript, event.call_id)) {
    context.has_task |= entry.kind == Entry::Kind::kRequest;
    add(entry);
  }
  if (!context.has_task) context.messages.front().content += kWithoutTask;
  if (!event.subagent.empty()) {
    add({Entry::Kind::kNote, "A subagent does the rest. The agent has written its instructions."});
  }
  for (Entry& entry : SelectEntries(of_subagent, event.call_id)) {
    if (entry.kind == Entry::Kind::kRequest) entry.kind = Entry::Kind::kNote;
    add(entry);
  }
  add({Entry::Kind::kNote, "The working directory of the next call: " +
                               (event.folder.empty() ? "unknown" : OneLine(event.folder, 4096))});
  return context;
}

CallContext ReadContext(const Event& event) {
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
    const MappedFile file(of_user);
    CallContext context = ContextOf(event, file.text(), MappedFile(of_subagent).text());
    const bool is_new = !of_user.empty() && file.text().size() < kMaxRecentBytes;
    if (context.has_task || !is_new || absl::Now() >= deadline) return context;
  }
}

}  // namespace decentd::hook
