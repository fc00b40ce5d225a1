#include "node/questions/client/operator_client.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "node/base/json/members.h"
#include "node/questions/report/deletion_json.h"
#include "node/questions/report/json.h"
#include "node/questions/report/proposal_json.h"
#include "node/council/operator_actions.h"
#include "node/base/json/reader.h"

namespace decentd {
namespace {

constexpr absl::Duration kRosterTimeout = absl::Seconds(60);  // links and the disk take part

absl::StatusOr<Json> CallNode(const NodeAddress& node, const std::string& method,
                          const std::string& path, const Json& body, absl::Duration timeout) {
  const auto response = Perform(
      node, {}, {.method = method, .path = path, .body = Dump(body), .timeout = timeout});
  if (!response.ok()) return response.status();
  if (response->status != 200) return ErrorOf(*response);
  return ParseJson<Json>(response->body);
}

// Tries to create one, if possible beside the directory, which a starting node examines.
bool LacksSockets(std::filesystem::path directory) {
  struct stat own {}, parent {};
  if (stat(directory.c_str(), &own) != 0 ||
      (stat(directory.parent_path().c_str(), &parent) == 0 && parent.st_dev == own.st_dev)) {
    directory = directory.parent_path();
  }
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string path = directory / absl::StrCat(".try", getpid());  // shorter than the socket's
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int trial = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const bool bound = bind(trial, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  const bool lacks = !bound && (errno == EOPNOTSUPP || errno == EPERM || errno == ENOSYS);
  if (bound) unlink(address.sun_path);
  close(trial);
  return lacks;
}

}  // namespace

OperatorClient::OperatorClient(std::string data_directory, const std::string& socket)
    : data_directory_(std::move(data_directory)), address_{"http://localhost", socket} {}

absl::StatusOr<OperatorClient> OperatorClient::For(const std::string& data_directory) {
  const absl::StatusOr<std::string> socket = OperatorSocket(data_directory);
  if (!socket.ok()) return socket.status();
  std::error_code missing;
  if (!std::filesystem::is_socket(*socket, missing) &&
      LacksSockets(std::filesystem::path(*socket).parent_path())) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the file system of ", data_directory, " has no Unix sockets, which the operator's ",
        "commands need; move the folder to a Linux file system, such as the home folder in WSL"));
  }
  return OperatorClient(data_directory, *socket);
}

// A node that was killed leaves its socket.
absl::Status OperatorClient::CheckRuns() const {
  const bool exists = access(address_.socket.c_str(), R_OK | W_OK) == 0;
  if (exists && !absl::IsUnavailable(Perform(address_, {}, {.path = "/healthz"}).status())) {
    return absl::OkStatus();
  }
  if (!exists && errno == EACCES) {
    return absl::UnavailableError(absl::StrCat(
        address_.socket, " belongs to another user; run the command as the node's user, for example ",
        "with 'sudo -u decentd'"));
  }
  return absl::UnavailableError(
      absl::StrCat("no node runs with the data directory ", data_directory_,
                   "; start the node, or name its configuration with --config"));
}

absl::StatusOr<NodeStatus> OperatorClient::GetStatus() const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  return CouncilClient(address_, {}).GetStatus();
}

absl::StatusOr<std::vector<PeerInfo>> OperatorClient::ListPeers() const {
  return CouncilClient(address_, {}).ListPeers();
}

absl::StatusOr<std::vector<RosterProposal>> OperatorClient::ListProposals() const {
  return CouncilClient(address_, {}).ListProposals();
}

absl::StatusOr<std::vector<std::string>> OperatorClient::ListRewrittenLogs() const {
  const absl::StatusOr<std::string> body = CouncilClient(address_, {}).Get("/v1/history");
  if (!body.ok()) return body.status();
  const Json history = ParseJson<Json>(*body);
  if (!history.is_object()) return absl::DataLossError("the node's reply is no JSON object");
  return history.value("rewritten", std::vector<std::string>());
}

absl::StatusOr<std::vector<OperatorClient::RoundOfKey>> OperatorClient::ListOpenRoundsOf(
    const Digest& api_key) const {
  const absl::StatusOr<std::string> body = AsClient().Get("/admin/keys/" + api_key.Hex() + "/rounds");
  if (!body.ok()) return body.status();
  const Json reply = ParseJson<Json>(*body);
  std::vector<RoundOfKey> rounds;
  for (const Json& round : ItemsAt(reply, {"data"})) {
    rounds.push_back({TextAt(round, {"id"}), ValueAt(round, {"cancellable"}) == true});
  }
  return rounds;
}

absl::StatusOr<std::string> OperatorClient::SetLogLevel(const std::string& level) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply = CallNode(address_, "PUT", "/admin/log-level", {{"level", level}}, absl::Seconds(10));
  if (!reply.ok()) return reply.status();
  return reply->value("previous_level", "");
}

bool OperatorClient::IsStopping() const {
  const absl::StatusOr<HttpResponse> reply = Perform(address_, {}, {.path = "/readyz"});
  return reply.ok() && TextAt(ParseJson<Json>(reply->body), {"reason"}) == kStoppingReason;
}

absl::Status OperatorClient::Reload(std::vector<std::string>* needs_restart) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply = CallNode(address_, "POST", "/admin/reload", Json::object(), kRosterTimeout);
  if (reply.ok() && needs_restart != nullptr) {
    *needs_restart = reply->value("needs_restart", std::vector<std::string>());
  }
  return reply.status();
}

absl::StatusOr<uint64_t> OperatorClient::Backup(const std::string& directory) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  std::error_code error;
  const std::string path = std::filesystem::absolute(directory, error).lexically_normal().string();
  if (error) return absl::InvalidArgumentError(directory + ": " + error.message());
  const auto reply =
      CallNode(address_, "POST", "/admin/backup", {{"directory", path}}, absl::InfiniteDuration());
  if (!reply.ok()) return reply.status();
  return reply->value("bytes", uint64_t{0});
}

absl::StatusOr<Compaction> OperatorClient::Compact() const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply =
      CallNode(address_, "POST", "/admin/compact", Json::object(), absl::InfiniteDuration());
  if (!reply.ok()) return reply.status();
  const auto count = [&](const char* name) { return CountAt(*reply, {name}).value_or(0); };
  return Compaction{count("bytes_before"), count("bytes_after"), count("unexpired_rounds"),
                    TextAt(*reply, {"retention_error"})};
}

absl::StatusOr<RecoveryStep> OperatorClient::RecoverRounds(const std::string& source,
                                                           const std::string& cursor) const {
  const char* kind = source.starts_with('/') ? "folder" : "peer";  // a name has no slash
  const auto reply = CallNode(address_, "POST", "/admin/rounds/recover",
                              {{kind, source}, {"cursor", cursor}}, absl::InfiniteDuration());
  if (!reply.ok()) return reply.status();
  return RecoveryStep{CountAt(*reply, {"recovered"}).value_or(0), CountAt(*reply, {"rejected"}).value_or(0),
                      TextAt(*reply, {"rejection"}), TextAt(*reply, {"cursor"})};
}

absl::StatusOr<Selection> OperatorClient::SelectRounds(const DeletionWish& wish) const {
  const auto reply =
      CallNode(address_, "POST", "/admin/rounds/select", ToJson(wish), absl::InfiniteDuration());
  if (!reply.ok()) return reply.status();
  if (reply->is_object()) return SelectionFromJson(*reply);
  return absl::OutOfRangeError("the node has selected too many rounds; name a longer text");
}

absl::Status OperatorClient::RemoveRounds(const std::vector<RoundToDelete>& rounds) const {
  return CallNode(address_, "POST", "/admin/rounds/delete", {{"rounds", ToJson(rounds)}},
                  absl::InfiniteDuration())
      .status();
}

absl::Status OperatorClient::Purge() const {
  return CallNode(address_, "POST", "/admin/rounds/purge", Json::object(), absl::InfiniteDuration())
      .status();
}

absl::StatusOr<RosterStatus> OperatorClient::AdoptRoster(const std::string& text) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply =
      CallNode(address_, "POST", "/admin/roster/adopt", {{"roster", text}}, kRosterTimeout);
  if (!reply.ok()) return reply.status();
  return FromJson<RosterStatus>(*reply);
}

absl::StatusOr<RosterStatus> OperatorClient::RetireRoster(bool now, bool anyway) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply = CallNode(address_, "POST", "/admin/roster/retire", {{"now", now}, {"anyway", anyway}},
                          kRosterTimeout);
  if (!reply.ok()) return reply.status();
  return FromJson<RosterStatus>(*reply);
}

absl::StatusOr<RosterProposal> OperatorClient::ProposeRoster(const std::string& line,
                                                             const std::string& base) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply = CallNode(address_, "POST", "/admin/roster/propose", {{"line", line}, {"base", base}},
                          kRosterTimeout);
  return reply.ok() ? ProposalFromJson(*reply) : reply.status();
}

absl::Status OperatorClient::WithdrawProposal() const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  return CallNode(address_, "POST", "/admin/roster/withdraw", Json::object(), kRosterTimeout).status();
}

absl::StatusOr<RosterProposal> OperatorClient::ApproveRoster(const std::string& id_or_line) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  const auto reply =
      CallNode(address_, "POST", "/admin/roster/approve", {{"id", id_or_line}}, kRosterTimeout);
  return reply.ok() ? ProposalFromJson(*reply) : reply.status();
}

absl::Status OperatorClient::SetAddresses(const std::vector<std::string>& addresses) const {
  if (absl::Status status = CheckRuns(); !status.ok()) return status;
  return CallNode(address_, "PUT", "/admin/roster/addresses", {{"addresses", addresses}}, kRosterTimeout)
      .status();
}

}  // namespace decentd
