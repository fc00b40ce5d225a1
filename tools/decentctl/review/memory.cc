#include "tools/decentctl/review/memory.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <chrono>

#include "absl/strings/escaping.h"
#include "absl/time/clock.h"
#include "crypto/digest.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/process/file_lock.h"
#include "node/base/process/write_file.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd::review {

Records::Records(const std::string& kind, const std::string& owner) {
  const std::string state = UserStateFolder();
  if (state.empty()) return;
  folder_ = Concat(state, "/reviews/", kind);
  if (!owner.empty()) folder_ /= Sha256(owner).Hex().substr(0, 32);
}

std::vector<Records> Records::OfAllOwners(const std::string& kind) {
  std::vector<Records> all;
  Records records(kind);
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(records.folder_, error)) {
    records.folder_ = entry.path();
    all.push_back(records);
  }
  return all;
}

std::filesystem::file_time_type Records::TimeOf(const std::string& name) const {
  std::error_code error;
  return std::filesystem::last_write_time(folder_ / (name + ".json"), error);
}

std::vector<std::string> Records::Names() const {
  std::vector<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, error)) {
    if (entry.path().extension() == ".json") names.push_back(entry.path().stem());
  }
  return names;
}

bool Records::Has(const std::string& name) const {
  std::error_code error;
  return !folder_.empty() && std::filesystem::exists(folder_ / (name + ".json"), error);
}

Json Records::Read(const std::string& name) const {
  if (folder_.empty()) return nullptr;
  Json record = ParseJson<Json>(ReadTextFile(folder_ / (name + ".json")).value_or(""));
  return record.is_object() ? record : Json();
}

absl::Status Records::Write(const std::string& name, const Json& record) const {
  if (folder_.empty()) return absl::NotFoundError("found no home folder; set XDG_STATE_HOME");
  if (absl::Status made = MakeFolders(folder_); !made.ok()) return made;
  return ReplaceFile(folder_ / (name + ".json"), Dump(record), 0600);
}

bool Records::Remove(const std::string& name) const {
  std::error_code error;
  return !folder_.empty() && std::filesystem::remove(folder_ / (name + ".json"), error);
}

void Records::RemoveOld(std::chrono::days age) const {
  const auto oldest = std::filesystem::file_time_type::clock::now() - age;
  for (const std::string& name : Names()) {
    const auto written = TimeOf(name);
    if (written != std::filesystem::file_time_type::min() && written < oldest) Remove(name);
  }
}

std::shared_ptr<void> Records::Lock() const {
  if (folder_.empty() || !MakeFolders(folder_).ok()) return nullptr;
  return std::make_shared<Descriptor>(LockFolder(folder_, std::chrono::seconds(20)));
}

std::string OwnerOfClone(const std::string& git_folder) {
  // A later folder can get the same inode, and a device's number can change at a restart.
  constexpr unsigned kIdentity = STATX_INO | STATX_BTIME;
  struct statx folder = {};
  if (statx(AT_FDCWD, git_folder.c_str(), 0, kIdentity, &folder) != 0 ||
      (folder.stx_mask & kIdentity) != kIdentity) {
    return git_folder;
  }
  const std::string name =
      Concat(folder.stx_ino, "-", folder.stx_btime.tv_sec, "-", folder.stx_btime.tv_nsec);
  const Records clones("clones");
  // JSON has only UTF-8, but a path can have any bytes.
  const std::string stored(TextAt(clones.Read(name), {"path"}));
  if (std::string path; !stored.empty() && absl::CUnescape(stored, &path)) return path;
  clones.Write(name, {{"path", absl::CEscape(git_folder)}}).IgnoreError();
  return git_folder;
}

std::vector<std::string> TextsIn(const Json& record, const char* list) {
  std::vector<std::string> texts;
  for (const Json& item : ItemsAt(record, {list})) {
    if (item.is_string()) texts.push_back(item.get<std::string>());
  }
  return texts;
}

void RememberOutput(const std::string& bytes) {
  const Records outputs("outputs");
  outputs.RemoveOld();
  outputs.Write(Sha256(bytes).Hex(), Json::object()).IgnoreError();
}

bool IsEarlierOutput(const std::string& bytes) {
  return !Records("outputs").Read(Sha256(bytes).Hex()).is_null();
}

}  // namespace decentd::review
