#include "tools/decentctl/tables/ledger.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstring>
#include <filesystem>
#include <utility>

#include "node/base/json/reader.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/questions/asking/choice.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/table_states.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kLedgerKeyLength = 32;

absl::Status UnusableLedger(const std::string& folder, const char* cause) {
  return absl::UnavailableError(
      Concat("cannot use ", folder, ": ", cause, "; --state names another folder"));
}

// A ledger replaces its files and never edits them, so two ledgers can share one.
absl::Status LinkOrCopy(const std::filesystem::path& file, const std::string& folder) {
  const std::string copy = folder / file.filename();
  if (link(file.c_str(), copy.c_str()) == 0 || errno == EEXIST) return absl::OkStatus();
  const auto bytes = ReadFileBytes(file, limits::kMaxBundleBytes);
  return bytes.ok() ? CreateFile(copy, *bytes) : bytes.status();
}

}  // namespace

absl::Status CreateLedger(const std::string& folder) {
  if (mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) {
    return UnusableLedger(folder, std::strerror(errno));
  }
  NoteTableState(folder);
  return absl::OkStatus();
}

absl::StatusOr<Descriptor> LockLedger(const std::string& folder) {
  if (absl::Status created = CreateLedger(folder); !created.ok()) return created;
  if (Descriptor lock = LockFolder(folder, kNoLockWait); lock.open()) return lock;
  return UnusableLedger(folder,
                        errno == EWOULDBLOCK ? "another run uses it" : std::strerror(errno));
}

bool HasProofs(const std::string& folder) {
  std::error_code error;
  return std::ranges::any_of(std::filesystem::directory_iterator(folder, error),
                             [](const auto& file) { return file.path().extension() == ".bundle"; });
}

std::optional<JobAudience> StoredReceivers(const std::string& folder) {
  return AudienceOfJson(ParseJson<Json>(ReadTextFile(folder + "/receivers.json").value_or("")));
}

absl::Status StoreReceivers(const std::string& folder, const JobAudience& audience) {
  return ReplaceFile(folder + "/receivers.json", Dump(AudienceAsJson(audience)) + "\n");
}

absl::StatusOr<Envelope> ReadSignedQuery(const std::string& path) {
  const auto bytes = ReadFileBytes(path, limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  types::v1::Envelope stored;
  std::optional<Envelope> query = stored.ParseFromString(*bytes) ? FromProto(stored) : std::nullopt;
  if (query && DecodeQuery(query->body)) return *std::move(query);
  return absl::DataLossError(path + " is damaged");
}

absl::Status KeepChosenModels(const std::string& folder, const Roster& roster, const Query& query) {
  for (const auto& [name, model] : KeptChoice(roster, query)) {
    const std::string path = Concat(folder, "/", name, ".model"), present = model.value_or("");
    const absl::StatusOr<std::string> kept = ReadTextFile(path);
    absl::Status stored =
        absl::IsNotFound(kept.status()) ? ReplaceFile(path, present) : kept.status();
    if (!stored.ok()) return stored;
    if (!kept.ok() || *kept == present) continue;
    return absl::FailedPreconditionError(
        Concat("the run in ", folder, " chose ", name, " with the model '", OneLine(*kept, 200),
               "', so no row is sent to '", present, "'; to ask this model, name a new --state"));
  }
  return absl::OkStatus();
}

std::string LedgerKey(const Roster& roster, const Query& query) {
  return Sha256(roster.cluster_id().Hex() + EncodeBody(query)).Hex().substr(0, kLedgerKeyLength);
}

absl::Status CopyAttempts(const std::vector<std::string>& from, const std::string& to,
                          std::set<std::string> keys) {
  std::error_code error;
  std::erase_if(keys, [&](const std::string& key) {
    return std::filesystem::exists(Concat(to, "/", key, "-1.query"), error);
  });
  std::vector<std::string> files;
  for (const std::string& folder : from) {
    std::set<std::string> found;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
      const std::string name = entry.path().filename(), key = name.substr(0, kLedgerKeyLength);
      const std::string first = Concat(folder, "/", key, "-1");
      if (keys.contains(key) && std::filesystem::exists(first + ".bundle", error) &&
          ReadSignedQuery(first + ".query").ok()) {
        found.insert(keys.extract(key));
      }
      const bool is_model = name.ends_with(".model") && folder == from.front();
      if (is_model || (found.contains(key) && name != key + "-1.query"))
        files.push_back(entry.path());
    }
    // These come last, so that the next run completes an interrupted copy.
    for (const std::string& key : found) files.push_back(Concat(folder, "/", key, "-1.query"));
  }
  for (const std::string& file : files) {
    if (absl::Status copied = LinkOrCopy(file, to); !copied.ok()) return copied;
  }
  return absl::OkStatus();
}

Attempt::Attempt(const std::string& folder, const Roster& roster, const Query& query, int number)
    : stem_(Concat(folder, "/", LedgerKey(roster, query))), number_(number) {}

Attempt Attempt::After(const RoundId& round) const {
  Attempt later = *this;
  Append(later.stem_, "-", round.Hex().substr(0, 16));
  return later;
}

std::string Attempt::Path(const char* suffix) const { return Concat(stem_, "-", number_, suffix); }

absl::StatusOr<Envelope> Attempt::Signed() const {
  absl::StatusOr<Envelope> query = ReadSignedQuery(Path(".query"));
  if (!absl::IsDataLoss(query.status())) return query;
  return absl::DataLossError(
      Concat(MessageOf(query.status()), "; delete ", Path(".*"), " to ask this question again"));
}

absl::StatusOr<CheckedBundle> Attempt::Proof(const Roster& roster) const {
  const absl::StatusOr<Envelope> query = Signed();
  if (!query.ok()) return query.status();
  const auto bytes = ReadFileBytes(Path(".bundle"), limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  absl::StatusOr<CheckedBundle> proof = VerifyBundleOrLocal(*bytes, &roster);
  if (proof.ok() && proof->round.digest == Sha256(query->body)) return proof;
  return absl::DataLossError(Path(".bundle") +
                             " is no valid proof of its question; delete it to fetch it again");
}

std::vector<CheckedBundle> Attempt::Cancelled(const Roster& roster) const {
  for (std::vector<CheckedBundle> proofs;;) {
    const auto bytes =
        ReadFileBytes(Concat(Path(".cancelled"), proofs.size()), limits::kMaxBundleBytes);
    auto proof = bytes.ok() ? VerifyBundleOrLocal(*bytes, &roster) : bytes.status();
    if (!proof.ok()) return proofs;
    proofs.push_back(*std::move(proof));
  }
}

absl::Status Attempt::SaveCancelled(const CheckedBundle& proof, size_t index) const {
  return ReplaceFile(Concat(Path(".cancelled"), index), proof.bytes);
}

std::optional<double> Attempt::Seconds() const {
  double seconds = 0;
  if (!ParseNumber(ReadTextFile(Path(".seconds")).value_or(""), seconds) || !std::isfinite(seconds))
    return std::nullopt;
  return seconds;
}

absl::Status Attempt::Save(const Envelope& query) const {
  types::v1::Envelope stored;
  ToProto(query, &stored);
  return ReplaceFile(Path(".query"), stored.SerializeAsString());
}

absl::Status Attempt::Save(const CheckedBundle& proof, std::optional<double> seconds) const {
  absl::Status saved = seconds ? ReplaceFile(Path(".seconds"), Concat(*seconds)) : absl::OkStatus();
  return saved.ok() ? ReplaceFile(Path(".bundle"), proof.bytes) : saved;
}

}  // namespace decentd::evaluation
