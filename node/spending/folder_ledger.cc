#include "node/spending/folder_ledger.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <optional>
#include <tuple>

#include "absl/strings/str_format.h"
#include "absl/time/civil_time.h"
#include "node/base/process/child_process.h"
#include "node/base/process/file_lock.h"
#include "node/base/process/write_file.h"
#include "node/base/text/text.h"
#include "node/core/check.h"

namespace decentd::spending {
namespace {

constexpr size_t kRowBytes = 512;
constexpr size_t kMaxTextBytes = 64;
constexpr size_t kTextFields = 3;
constexpr absl::CivilDay kFirstDay(1970, 1, 1);
constexpr size_t kRequiredNumbers = 9;  // a stored row can end there
// A process that is paused while it holds the lock must not stop the calls of the others. After one
// long wait, the further ones are short, so that a queue of calls fails quickly.
constexpr std::chrono::milliseconds kMaxLockWait{5'000}, kRepeatedLockWait{100};

const char* ExtensionOf(Book book) { return book == Book::kMembers ? ".members" : ".keys"; }

// In the order of the file.
auto NumbersOf(auto& row) {
  auto& [forecast, running, until_unix_ms] = row.pending;
  return std::array{&row.reported.calls,  &row.reported.tokens,  &row.reported.micro_usd,
                    &row.estimated.calls, &row.estimated.tokens, &row.estimated.micro_usd,
                    &forecast.tokens,     &forecast.micro_usd,   &row.refused,
                    &running.tokens,      &running.micro_usd,    &until_unix_ms};
}

std::string EncodeRow(const Row& row) {
  std::string line;
  for (const std::string* text : {&row.node, &row.account.id, &row.account.name}) {
    Append(line, OneLine(*text, kMaxTextBytes), "\t");
  }
  // If the operator deletes the file during a call, its estimate is withdrawn from an empty row.
  for (const int64_t* number : NumbersOf(row)) Append(line, std::max<int64_t>(0, *number), "\t");
  Require(line.size() < kRowBytes, "a row of the ledger fits into one sector");
  line.resize(kRowBytes - 1, ' ');
  return line + "\n";
}

std::optional<Row> DecodeRow(std::string_view line) {
  Row row;
  // After a power cut, a file can have its new length without the appended row.
  if (line.find_first_not_of('\0') == line.npos) return row;
  const std::vector<std::string_view> fields = Split(line, '\t');
  const auto numbers = NumbersOf(row);
  if (line.size() != kRowBytes || fields.size() <= kTextFields + kRequiredNumbers)
    return std::nullopt;
  row.node = fields[0];
  row.account = {std::string(fields[1]), std::string(fields[2])};
  const size_t present = std::min(numbers.size(), fields.size() - kTextFields - 1);
  for (size_t i = 0; i < present; ++i) {
    if (!ParseNumber(fields[kTextFields + i], *numbers[i]) || *numbers[i] < 0) return std::nullopt;
  }
  return row;
}

absl::Status FileError(const char* verb, const std::string& path) {
  const int error = errno;
  return absl::ErrnoToStatus(error, Concat("cannot ", verb, " ", path));
}

// Makes a new file or folder durable. If root tests a node's models, the node must still be able to
// write it, so it gets the owner of its folder.
absl::Status FinishEntry(const Descriptor& entry, const std::filesystem::path& path) {
  if (!entry.open()) return FileError("create", path);
  struct stat folder {};
  if (geteuid() == 0 && stat(path.parent_path().c_str(), &folder) == 0 && folder.st_uid != 0) {
    // Some file systems and containers allow no change of the owner.
    std::ignore = fchown(entry.get(), folder.st_uid, folder.st_gid);
  }
  return SyncFolderOf(path);
}

absl::Status CreateLedgerFolder(const std::filesystem::path& path) {
  if (!path.has_relative_path() || access(path.c_str(), F_OK) == 0) return absl::OkStatus();
  if (absl::Status status = CreateLedgerFolder(path.parent_path()); !status.ok()) return status;
  if (mkdir(path.c_str(), 0700) != 0) {
    return errno == EEXIST ? absl::OkStatus() : FileError("create", path);
  }
  return FinishEntry(Descriptor(open(path.c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)), path);
}

absl::Status CreatePage(const std::filesystem::path& path) {
  if (absl::Status status = CreateLedgerFolder(path.parent_path()); !status.ok()) return status;
  const Descriptor file(open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.open() && errno == EEXIST) return SyncFolderOf(path);
  return FinishEntry(file, path);
}

// One page's file, which stays locked until the object ends.
class LockedPage {
 public:
  LockedPage(std::string path, std::atomic<bool>& stuck) : path_(std::move(path)), stuck_(stuck) {}
  // Closing would not suffice while a new child process still has the descriptor.
  ~LockedPage() { flock(file_.get(), LOCK_UN); }

  // NOT_FOUND without the file.
  absl::StatusOr<Rows> Open() {
    const int fd = open(path_.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0) return FileError("open", path_);
    file_ = Descriptor(fd);
    const bool locked = LockFile(fd, stuck_ ? kRepeatedLockWait : kMaxLockWait);
    stuck_ = !locked;
    if (!locked) return FileError("lock", path_);
    return ReadRows();
  }

  absl::Status Write(size_t position, const Row& row) {
    const std::string line = EncodeRow(row);
    const auto offset = static_cast<off_t>(position * kRowBytes);
    errno = ENOSPC;  // of a short write
    if (pwrite(file_.get(), line.data(), kRowBytes, offset) == std::ssize(line)) {
      return absl::OkStatus();
    }
    return FileError("write", path_);
  }

 private:
  absl::StatusOr<Rows> ReadRows() {
    Rows rows;
    std::array<char, 32 * kRowBytes> block;
    for (;;) {
      const auto offset = static_cast<off_t>(rows.size() * kRowBytes);
      const ssize_t size = pread(file_.get(), block.data(), block.size(), offset);
      if (size < 0) return FileError("read", path_);
      const std::string_view bytes(block.data(), static_cast<size_t>(size));
      for (size_t at = 0; at < bytes.size(); at += kRowBytes) {
        std::optional<Row> row = DecodeRow(bytes.substr(at, kRowBytes));
        if (!row) {
          return absl::DataLossError(Concat("line ", rows.size() + 1, " of ", path_,
                                            " is damaged; delete the file to count its day anew"));
        }
        rows.push_back(*std::move(row));
      }
      if (bytes.size() < block.size()) return rows;
    }
  }

  const std::string path_;
  std::atomic<bool>& stuck_;
  Descriptor file_;
};

constexpr off_t kRecentLineBytes = 128 << 10;

// One write, so the lines of concurrent processes do not mix.
void AppendLines(const std::string& path, const std::string& lines) {
  const Descriptor file(
      open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.open() || write(file.get(), lines.data(), lines.size()) != std::ssize(lines)) return;
  // Older lines are obsolete. The hole frees their space, and keeps the other processes' offsets.
  const off_t obsolete = lseek(file.get(), 0, SEEK_CUR) - 2 * kRecentLineBytes;
  if (obsolete <= 0) return;
  std::ignore = fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, obsolete);
}

// The end of the file, up to its last line break. Empty after an error.
std::string RecentLines(const std::string& path) {
  const Descriptor file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.open()) return "";
  const off_t end = lseek(file.get(), 0, SEEK_END);
  const off_t size = std::clamp<off_t>(end, 0, kRecentLineBytes);
  std::string lines(static_cast<size_t>(size), '\0');
  if (pread(file.get(), lines.data(), lines.size(), end - size) != size) return "";
  lines.resize(lines.rfind('\n') + 1);
  return lines;
}

bool ParseRate(std::string_view text, double& rate) {
  return ParseNumber(text, rate) && std::isfinite(rate) && rate >= 0;
}

}  // namespace

std::string FolderLedger::PathOf(const Page& page) const {
  return Concat(folder_, "/", absl::FormatCivilTime(kFirstDay + page.day), ExtensionOf(page.book));
}

absl::Status FolderLedger::Update(const Page& page, const std::function<void(Rows&)>& change) {
  const std::string path = PathOf(page);
  LockedPage file(path, stuck_);
  absl::StatusOr<Rows> before = file.Open();
  if (absl::IsNotFound(before.status())) {
    if (absl::Status status = CreatePage(path); !status.ok()) return status;
    before = file.Open();
  }
  if (!before.ok()) return before.status();
  Rows after = *before;
  change(after);
  Require(after.size() >= before->size(), "an update deletes no row of the ledger");
  for (size_t i = 0; i < after.size(); ++i) {
    if (i < before->size() && after[i] == (*before)[i]) continue;
    if (absl::Status status = file.Write(i, after[i]); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status FolderLedger::Sync(const Page& page) {
  const std::string path = PathOf(page);
  const Descriptor file(open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!file.open() || fdatasync(file.get()) != 0) return FileError("sync", path);
  return absl::OkStatus();
}

absl::StatusOr<Rows> FolderLedger::Read(const Page& page) {
  absl::StatusOr<Rows> rows = LockedPage(PathOf(page), stuck_).Open();
  if (absl::IsNotFound(rows.status())) return Rows();
  return rows;
}

void FolderLedger::AddNotes(const Page& page, const std::string& subject, const Notes& notes) {
  std::string lines;
  for (const std::string& note : notes) Append(lines, subject, "\t", note, "\n");
  if (!lines.empty()) AppendLines(PathOf(page) + ".claims", lines);
}

Notes FolderLedger::ReadNotes(const Page& page, const std::string& subject) {
  const std::string lines = RecentLines(PathOf(page) + ".claims"), start = subject + "\t";
  Notes notes;
  for (size_t at = lines.find(start); at != lines.npos; at = lines.find(start, at)) {
    at += start.size();
    notes.push_back(lines.substr(at, lines.find('\n', at) - at));
  }
  return notes;
}

void FolderLedger::WriteRates(const std::string& node, const ModelRates& rates) {
  if (!CreateLedgerFolder(folder_).ok()) return;
  const auto& [answer, judge] = rates;
  AppendLines(folder_ + "/rates",
              absl::StrFormat("%s\t%.17g\t%.17g\t%.17g\t%.17g\n", node, answer.prompt,
                              answer.completion, judge.prompt, judge.completion));
}

RatesByNode FolderLedger::ReadRates() {
  const std::string lines = RecentLines(folder_ + "/rates");
  RatesByNode by_node;
  for (const std::string_view line : Split(lines, '\n')) {
    const std::vector<std::string_view> fields = Split(line, '\t');
    Rates answer, judge;
    if (fields.size() >= 5 && ParseRate(fields[1], answer.prompt) &&
        ParseRate(fields[2], answer.completion) && ParseRate(fields[3], judge.prompt) &&
        ParseRate(fields[4], judge.completion)) {
      by_node[std::string(fields[0])] = {answer, judge};
    }
  }
  return by_node;
}

absl::StatusOr<std::vector<int64_t>> FolderLedger::Days(Book book) {
  std::vector<int64_t> days;
  std::error_code error;
  for (std::filesystem::directory_iterator file(folder_, error), end; !error && file != end;
       file.increment(error)) {
    absl::CivilDay day;
    if (file->path().extension() == ExtensionOf(book) &&
        absl::ParseCivilTime(file->path().stem().string(), &day)) {
      days.push_back(day - kFirstDay);
    }
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    return absl::ErrnoToStatus(error.value(), "cannot read " + folder_);
  }
  std::ranges::sort(days);
  return days;
}

}  // namespace decentd::spending
