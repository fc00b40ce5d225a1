#include "tools/decentctl/tables/batch/output_store.h"

#include <sys/stat.h>
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <set>
#include <utility>
#include <vector>
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/config/files.h"
#include "node/questions/documents/office/office.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/base/table_states.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/tables/ledger.h"

namespace decentd::evaluation {
namespace {

constexpr char kReceiversEnding[] = ".receivers";  // after the name of an output's note

bool HaveSameBytes(const std::string& a, const std::string& b) {
  using Bytes = std::istreambuf_iterator<char>;
  std::ifstream first(a, std::ios::binary), second(b, std::ios::binary);
  return first && second && std::equal(Bytes(first), Bytes(), Bytes(second), Bytes());
}

// That of the file, or else that of a new file. Colleagues often share the folder of a table.
int ModeForOutput(const std::string& path) {
  if (struct stat status{}; stat(path.c_str(), &status) == 0) return status.st_mode & 0777;
  const mode_t mask = umask(0077);
  umask(mask);
  return 0666 & ~mask;
}

absl::Status CopyDurably(const std::string& from, const std::string& to) {
  std::ifstream in(from, std::ios::binary);
  const auto copy = [&](std::ostream& out) {
    for (std::string block(1 << 16, '\0'); in;) {
      in.read(block.data(), std::ssize(block));
      out.write(block.data(), in.gcount());
    }
    return in.eof() ? absl::OkStatus() : absl::UnavailableError("cannot read " + from);
  };
  return ReplaceFile(to, copy, ModeForOutput(from));
}

std::string FreeNameForCopy(const std::filesystem::path& file) {
  for (size_t number = 1;; ++number) {
    std::string path = file.parent_path() /
                       Concat(file.stem().string(), ".edited-", number, file.extension().string());
    if (struct stat status{}; lstat(path.c_str(), &status) != 0) return path;
  }
}

// Empty without a home folder, or without the output.
std::filesystem::path NoteOfOutput(const std::string& out) {
  const std::filesystem::path state = UserStateFolder();
  std::error_code error;
  const std::string path = std::filesystem::canonical(out, error);
  return state.empty() || error ? "" : state / "outputs" / Sha256(path).Hex();
}

std::string DigestOfOutput(const std::string& out) {
  const absl::StatusOr<std::string> bytes = ReadFileBytes(out, 4 * kMaxTableBytes);
  return bytes.ok() ? Sha256(*bytes).Hex() : "";
}

Digest KeyIn(const Json& entry, size_t index) {
  return Digest::FromHex(entry.at(index).get<std::string>()).value_or(Digest());
}

Json AnchorAsJson(const RowAnchor& anchor) {
  return Json::array({anchor.read, anchor.copies, anchor.is_alone,
                      static_cast<int>(anchor.evidence), anchor.columns, anchor.cells,
                      anchor.other_ids});
}

RowAnchor AnchorIn(const Json& json) {
  return {.read = json.at(0).get<uint64_t>(),
          .copies = json.at(1).get<size_t>(),
          .is_alone = json.at(2).get<bool>(),
          .evidence = static_cast<RowEvidence>(json.at(3).get<int>()),
          .columns = json.at(4).get<Texts>(),
          .cells = json.at(5).get<std::vector<uint64_t>>(),
          .other_ids = json.at(6).get<std::map<std::string, uint64_t>>()};
}

// The relative path survives a move of the folder that has both.
std::string StemOfOutput(const std::string& state, const std::string& out) {
  std::error_code error;
  const std::string path =
      std::filesystem::relative(std::filesystem::absolute(TargetOf(out), error),
                                std::filesystem::absolute(state, error), error);
  return Concat(state, "/out-", Sha256(error ? out : path).Hex().substr(0, 16));
}

// 0 if none is stored.
uint64_t SerialOfOutput(const std::string& stem) {
  uint64_t serial = 0;
  return ParseNumber(ReadTextFile(stem + ".serial").value_or(""), serial) ? serial : 0;
}

std::set<std::string> FoldersBeside(const std::string& path) {
  std::error_code error;
  const std::filesystem::path parent = std::filesystem::absolute(path, error).parent_path();
  std::set<std::string> folders;
  for (const auto& entry : std::filesystem::directory_iterator(parent, error)) {
    if (entry.is_directory(error)) folders.insert(entry.path());
  }
  return folders;
}

// A copy of a folder has new times, so they decide only between equal serials.
struct StateOfOutput {
  uint64_t serial;
  std::filesystem::file_time_type time;
  std::string folder;

  friend auto operator<=>(const StateOfOutput&, const StateOfOutput&) = default;
};

}  // namespace

Texts StatesOfOutput(const std::string& out, const std::string& neighbour) {
  if (out.empty()) return {};
  std::set<std::string> candidates = NotedTableStates();
  candidates.merge(FoldersBeside(neighbour));
  candidates.merge(FoldersBeside(out));
  candidates.insert(neighbour);
  std::set<StateOfOutput, std::greater<>> states;
  for (const std::string& folder : candidates) {
    const std::string stem = StemOfOutput(folder, out);
    std::error_code error;
    const auto time = std::filesystem::last_write_time(stem + ".json", error);
    if (!error) states.insert({SerialOfOutput(stem), time, folder});
  }
  Texts folders;
  for (const StateOfOutput& state : states) folders.push_back(state.folder);
  return folders;
}

std::optional<JobAudience> ReceiversOfOutput(const std::string& out) {
  const std::string note = NoteOfOutput(out);
  if (note.empty()) return std::nullopt;
  return AudienceOfJson(ParseJson<Json>(ReadTextFile(note + kReceiversEnding).value_or("")));
}

OutputStore::OutputStore(std::string state, std::string out)
    : state_(std::move(state)), out_(std::move(out)), stem_(StemOfOutput(state_, out_)) {
  const Texts states = StatesOfOutput(out_, state_);
  last_state_ = states.empty() ? state_ : states.front();
  last_stem_ = StemOfOutput(last_state_, out_);
  std::error_code error;
  saved_at_ = std::filesystem::last_write_time(out_, error);
}

bool OutputStore::HasOutput() const {
  struct stat status {};
  return stat(out_.c_str(), &status) == 0 && status.st_size > 0;
}

bool OutputStore::IsUntouched() const { return HaveSameBytes(out_, written()); }

std::optional<bool> OutputStore::WasEdited() const {
  const std::string noted = ReadTextFile(NoteOfOutput(out_)).value_or("");
  if (noted.empty()) return std::nullopt;
  return noted != DigestOfOutput(out_);
}

std::optional<OutputRecord> OutputStore::Record() const try {
  const auto json = ParseJson<Json>(
      ReadFileBytes(last_stem_ + ".json", kMaxTableBytes).value_or(""), {.max_values = SIZE_MAX});
  OutputRecord record{json.at("columns").get<ColumnSet>(),
                      json.at("decision_column").get<std::string>()};
  for (const Json& entry : json.at("decisions")) {
    const std::optional<Digest> key = Digest::FromHex(entry.at(0).get<std::string>());
    if (!key) continue;
    const auto text = entry.at(1).get<std::string>();
    if (entry.size() > 2) {
      record.decisions[*key] = {text, KeyIn(entry, 2), AnchorIn(entry.at(3))};
    } else {  // an entry can have only its key and its text
      record.decisions[*key] = {text, *key};
      record.placed[*key] = *key;
    }
  }
  for (const Json& entry : ItemsAt(json, {"placed"}))
    record.placed[KeyIn(entry, 0)] = KeyIn(entry, 1);
  for (const Json& entry : ItemsAt(json, {"first_keys"}))
    record.first_keys[KeyIn(entry, 0)] = KeyIn(entry, 1);
  return record;
} catch (const Json::exception&) {
  return std::nullopt;
}

// If the state is read-only, the empty seed still gives each run the same sample.
std::string OutputStore::Seed() const {
  const std::string path = state_ + "/sample.seed";
  std::random_device random;
  const std::string fresh = Concat(random(), "-", random(), "\n");
  CreateFile(path, ReadTextFile(last_state_ + "/sample.seed").value_or(fresh)).IgnoreError();
  return ReadTextFile(path).value_or("");
}

absl::StatusOr<OutputCopy> OutputStore::CopyOutput(CopyPlace place) const {
  if (std::error_code error; std::filesystem::last_write_time(out_, error) != saved_at_) {
    place = CopyPlace::kBesideOutput;
  }
  if (place == CopyPlace::kNone || !HasOutput()) return OutputCopy();
  if (place == CopyPlace::kInState) {
    const std::string path = FreeNameForCopy(state_ / std::filesystem::path(out_).filename());
    if (CopyDurably(out_, path).ok()) return OutputCopy{place, path};  // the state can be read-only
  }
  const std::string path = FreeNameForCopy(out_);
  if (absl::Status kept = CopyDurably(out_, path); !kept.ok()) return kept;
  return OutputCopy{CopyPlace::kBesideOutput, path};
}

absl::StatusOr<OutputCopy> OutputStore::Replace(
    const std::function<absl::Status(std::ostream&)>& write, CopyPlace place) const {
  absl::StatusOr<OutputCopy> copy = OutputCopy();
  // The copy comes last, because the person can save while a large table is written.
  const auto write_and_copy = [&](std::ostream& out) -> absl::Status {
    if (absl::Status status = write(out); !status.ok()) return status;
    copy = CopyOutput(place);
    return copy.status();
  };
  const absl::Status replaced = ReplaceFile(TargetOf(out_), write_and_copy, ModeForOutput(out_));
  if (std::error_code error; copy.ok() && HaveSameBytes(out_, copy->path)) {
    std::filesystem::remove(copy->path, error);
    copy = OutputCopy();
  }
  if (!replaced.ok()) return replaced;
  return copy;
}

absl::Status OutputStore::Remember(const OutputRecord& record) const {
  Json json = {{"columns", record.columns},
               {"decision_column", record.decision_column},
               {"decisions", Json::array()}};
  for (const auto& [key, one] : record.decisions) {
    json["decisions"].push_back(
        Json::array({key.Hex(), one.text, one.first_key.Hex(), AnchorAsJson(one.anchor)}));
  }
  for (const auto& [key, decided] : record.placed)
    json["placed"].push_back(Json::array({key.Hex(), decided.Hex()}));
  for (const auto& [key, first] : record.first_keys)
    json["first_keys"].push_back(Json::array({key.Hex(), first.Hex()}));
  // A table needs no home folder.
  const std::filesystem::path note = NoteOfOutput(out_);
  if (!note.empty() && MakeFolders(note.parent_path()).ok()) {
    ReplaceFile(note, DigestOfOutput(out_)).IgnoreError();
    if (const std::optional<JobAudience> receivers = StoredReceivers(state_)) {
      ReplaceFile(note.string() + kReceiversEnding, Dump(AudienceAsJson(*receivers))).IgnoreError();
    }
  }
  absl::Status saved = ReplaceFile(stem_ + ".json", Dump(json));
  if (saved.ok()) saved = CopyDurably(out_, stem_ + ".written");
  if (!saved.ok()) return saved;
  return ReplaceFile(stem_ + ".serial", Concat(SerialOfOutput(last_stem_) + 1));
}

}  // namespace decentd::evaluation
