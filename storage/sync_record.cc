#include "storage/sync_record.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/process/write_file.h"
#include "storage/rocksdb_copy.h"
#include "storage/rocksdb_format.h"
#include "storage/torn_write.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;
using Prefixes = std::map<std::string, FilePrefix>;

// The record has one line for each file. Its last line has this name and describes the lines
// before it. Later bytes remain from longer records.
constexpr char kLastLine[] = "end";

std::string LineOf(const std::string& name, const FilePrefix& prefix) {
  return absl::StrCat(name, " ", prefix.length, " ", prefix.sum, " ", prefix.sum_of_sums, "\n");
}

// Empty if the record is missing or damaged, or does not apply.
Prefixes ReadRecord(const fs::path& directory) {
  std::string current;
  std::ifstream(directory / "CURRENT") >> current;
  std::ifstream in(directory / kSyncRecordName);
  Prefixes prefixes;
  FilePrefix lines;
  std::string name;
  for (FilePrefix prefix; in >> name >> prefix.length >> prefix.sum >> prefix.sum_of_sums;) {
    if (name == kLastLine) {
      return prefix == lines && prefixes.contains(current) ? prefixes : Prefixes();
    }
    lines.Extend(LineOf(name, prefix));
    prefixes[name] = prefix;
  }
  return {};
}

// How the file differs from its synced prefix. Empty if it begins with this prefix.
absl::StatusOr<std::string> DifferenceOf(const fs::path& file, const FilePrefix& synced) {
  std::ifstream in(file, std::ios::binary);
  if (!in && errno == ENOENT) return "is missing";
  FilePrefix found;
  std::string buffer(size_t{1} << 16, '\0');
  while (in && found.length < synced.length) {
    const uint64_t wanted = std::min<uint64_t>(buffer.size(), synced.length - found.length);
    in.read(buffer.data(), static_cast<std::streamsize>(wanted));
    found.Extend({buffer.data(), static_cast<size_t>(in.gcount())});
  }
  if (!in && !in.eof()) {
    return absl::ErrnoToStatus(errno, "cannot read the database's file " + file.string());
  }
  if (found.length < synced.length) {
    return absl::StrCat("has only ", found.length, " of its ", synced.length, " bytes");
  }
  return found == synced ? "" : "was overwritten";
}

// RocksDB creates a log before it deletes the previous one.
bool HasTablesButNoLog(const fs::path& directory) {
  bool table = false;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, ignored)) {
    if (IsLogName(entry.path().filename().string())) return false;
    table = table || entry.path().extension() == ".sst";
  }
  return table;
}

}  // namespace

void FilePrefix::Extend(std::string_view bytes) {
  length += bytes.size();
  // Whole blocks give the same sums as single bytes, and the compiler vectorizes them.
  constexpr int16_t kBlock = 128;
  for (; bytes.size() >= kBlock; bytes.remove_prefix(kBlock)) {
    uint16_t plain = 0;
    int32_t weighted = 0;
    int16_t weight = kBlock;
    for (const char byte : std::string_view(bytes.data(), kBlock)) {
      plain += static_cast<uint8_t>(byte);
      weighted += weight-- * static_cast<uint8_t>(byte);
    }
    sum_of_sums += sum * kBlock + static_cast<uint64_t>(weighted);
    sum += plain;
  }
  for (const char byte : bytes) {
    sum += static_cast<uint8_t>(byte);
    sum_of_sums += sum;
  }
}

absl::StatusOr<std::optional<LostWrites>> FindLostWrites(const std::string& directory) {
  std::optional<LostWrites> lost;
  for (const auto& [name, synced] : ReadRecord(directory)) {
    const absl::StatusOr<std::string> difference = DifferenceOf(fs::path(directory) / name, synced);
    if (!difference.ok()) return difference.status();
    if (difference->empty()) continue;
    // The manifest sorts after the logs.
    lost = {.cause = absl::StrCat("its file ", name, " ", *difference),
            .only_logs = IsLogName(name)};
  }
  if (!lost && HasTablesButNoLog(directory)) {
    lost = {.cause = "its write-ahead log (*.log) is missing", .only_logs = true};
  }
  return lost;
}

absl::Status DropTornWrites(const std::string& directory,
                            const std::function<void(const std::string&)>& warn) {
  Prefixes files = ReadRecord(directory);
  if (files.empty()) return absl::OkStatus();
  // The record lists a log only after its first sync.
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, ignored)) {
    if (const std::string name = entry.path().filename(); IsLogName(name)) files.try_emplace(name);
  }
  for (const auto& [name, synced] : files) {
    const absl::StatusOr<uint64_t> bytes = DropTornWrite(fs::path(directory) / name, synced.length);
    if (!bytes.ok()) return bytes.status();
    if (*bytes > 0 && warn) {
      warn(absl::StrCat("dropped ", *bytes, " bytes of an interrupted write from ", name));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::shared_ptr<SyncRecord>> SyncRecord::Open(rocksdb::FileSystem& file_system,
                                                             const std::string& directory) {
  const std::string path = absl::StrCat(directory, "/", kSyncRecordName);
  const int fd = open(path.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
  if (fd < 0) return absl::ErrnoToStatus(errno, "cannot open the database's file " + path);
  close(fd);
  std::unique_ptr<rocksdb::FSRandomRWFile> file;
  const rocksdb::IOStatus status = file_system.NewRandomRWFile(path, {}, &file, nullptr);
  if (!status.ok()) return rocksdb_format::ToStatus(status, "open", directory);
  return std::make_shared<SyncRecord>(directory, std::move(file), ReadRecord(directory));
}

SyncRecord::SyncRecord(std::string directory, std::unique_ptr<rocksdb::FSRandomRWFile> file,
                       std::map<std::string, FilePrefix> prefixes)
    : directory_(std::move(directory)),
      file_(std::move(file)),
      prefixes_(std::move(prefixes)),
      current_manifest_(prefixes_.empty() ? "" : prefixes_.rbegin()->first),
      syncer_([this](const std::stop_token& stop) { SyncEachSecond(stop); }) {}

rocksdb::IOStatus SyncRecord::Synced(const std::string& name, const FilePrefix& prefix) {
  const std::lock_guard lock(mutex_);
  if (IsManifestName(name)) last_manifest_ = name;
  const bool first = !prefixes_.contains(name);
  if (first) {
    // A power loss must not remove a file that the record lists.
    const absl::Status named = SyncFolder(directory_);
    if (!named.ok()) return rocksdb::IOStatus::IOError(std::string(named.message()));
  }
  const FilePrefix earlier = std::exchange(prefixes_[name], prefix);
  rocksdb::IOStatus status = Write();
  if (status.ok() && first) status = Sync();
  if (!status.ok()) {
    prefixes_[name] = earlier;
    if (first) prefixes_.erase(name);
    Write().PermitUncheckedError();
  }
  return status;
}

void SyncRecord::SwitchManifest() {
  const std::lock_guard lock(mutex_);
  current_manifest_ = last_manifest_;
  // After a failure, the record does not apply until the next write, which reports its own failure.
  if (Write().ok()) Sync().PermitUncheckedError();
}

rocksdb::IOStatus SyncRecord::Forget(const std::string& name) {
  {
    const std::lock_guard lock(mutex_);
    prefixes_.erase(name);
    if (rocksdb::IOStatus status = Write(); !status.ok()) return status;
  }
  return Sync();
}

rocksdb::IOStatus SyncRecord::Write() {
  std::string text;
  for (const auto& [name, prefix] : prefixes_) {
    if (IsLogName(name) || name == current_manifest_) text += LineOf(name, prefix);
  }
  FilePrefix lines;
  lines.Extend(text);
  text += LineOf(kLastLine, lines);
  if (!std::exchange(unsynced_, true)) written_.notify_one();
  return file_->Write(0, text, {}, nullptr);
}

rocksdb::IOStatus SyncRecord::Sync() { return file_->Sync({}, nullptr); }

void SyncRecord::SyncEachSecond(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (written_.wait(lock, stop, [&] { return unsynced_; })) {
    written_.wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
    unsynced_ = false;
    lock.unlock();
    // A failure only leaves an older record on the disk.
    Sync().PermitUncheckedError();
    lock.lock();
  }
}

}  // namespace decentd
