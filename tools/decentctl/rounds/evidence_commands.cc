// decentctl evidence: two statements that a node signed although they contradict each other.
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/codec/peer_codec.h"
#include "node/codec/record_codec.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/proof/other_roster.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/no_proof.h"
#include "tools/decentctl/view/round_progress.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

struct EvidenceOptions : OnlineOptions {
  std::string id, file;
};

ExitCode ListEvidence(const Context& context, const EvidenceOptions& options,
                      const OnlineSetup& setup) {
  const auto evidence = AskOneOf<std::vector<StoredEvidence>>(
      setup, [](const CouncilClient& client) { return client.ListEvidence(); });
  if (!evidence.ok()) return FailOfCouncil(evidence.status(), context);
  const RoundProgress names(setup.trusted());
  if (options.json) {
    Json json = {{"node", evidence->url}, {"evidence", Json::array()}};
    for (const StoredEvidence& one : evidence->value) {
      json["evidence"].push_back(ToJson(one));
      json["evidence"].back()["author"] = names.NodeName(one.author);
      json["evidence"].back()["bytes"] = one.listed_size;
    }
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  TextTable table({{"evidence"}, {"author"}, {"two conflicting"}, {"round"}, {"found"}});
  for (const StoredEvidence& one : evidence->value) {
    table.Add({one.id.substr(0, 16), names.NodeName(one.author), one.kind,
               one.round.Hex().substr(0, 12), FormatLocalTime(one.unix_ms)});
  }
  context.out << (table.rows() == 0 ? evidence->url + " has no evidence\n" : table.ToString());
  return ExitCode::kOk;
}

// NOT_FOUND if no id starts with `prefix`, INVALID_ARGUMENT if several do.
absl::StatusOr<StoredEvidence> FindEvidence(const CouncilClient& client, const std::string& prefix) {
  absl::StatusOr<std::vector<StoredEvidence>> all = client.ListEvidence();
  if (!all.ok()) return all.status();
  std::erase_if(*all, [&](const StoredEvidence& one) { return !one.id.starts_with(prefix); });
  if (all->size() > 1) {
    return absl::InvalidArgumentError(
        absl::StrCat("several ids start with ", PrintableLine(prefix), "; add more digits"));
  }
  if (!all->empty()) return all->front();
  return absl::NotFoundError(absl::StrCat("no evidence with an id that starts with ",
                                          PrintableLine(prefix), "; see 'decentctl evidence ls'"));
}

ExitCode ExportEvidence(const Context& context, const EvidenceOptions& options,
                        const OnlineSetup& setup) {
  const auto evidence = AskInTurn<StoredEvidence>(
      setup.clients, [&](const CouncilClient& client) -> absl::StatusOr<StoredEvidence> {
        absl::StatusOr<StoredEvidence> found = FindEvidence(client, options.id);
        if (!found.ok()) return found.status();
        absl::StatusOr<std::string> bytes = client.GetEvidence(found->id);
        if (!bytes.ok()) return bytes.status();
        if (Sha256(*bytes).Hex() != found->id) {
          return absl::InternalError("the node sent different evidence than requested");
        }
        found->bytes = *std::move(bytes);
        return found;
      });
  if (!evidence.ok()) return FailOfCouncil(evidence.status(), context);
  absl::Status saved = CheckOutputFile(options.file);
  if (saved.ok()) saved = ReplaceFile(options.file, evidence->bytes);
  if (!saved.ok()) return context.Fail(ExitCode::kError, saved);
  context.out << "Saved evidence against "
              << RoundProgress(setup.trusted()).NodeName(evidence->author) << " to " << options.file
              << " (" << FormatBytes(evidence->bytes.size()) << "). To verify it, run '"
              << context.invocation.Advised("evidence verify") << "'.\n";
  return ExitCode::kOk;
}

std::string_view StatementsOf(Evidence::Type type) {
  switch (type) {
    case Evidence::Type::kProposals:
      return "proposals for one slot";
    case Evidence::Type::kVotes:
      return "vote messages with the same number";
    case Evidence::Type::kEchoes:
      return "echoes for one slot";
  }
  return "statements";
}

// The round in the signed statements. REQUIRES: the evidence is valid.
RoundId SignedRound(const Roster& roster, const Evidence& evidence) {
  const std::string& body = evidence.first->body;
  return evidence.first->kind == Kind::kPropose ? DecodePropose(roster, body)->round
                                                : DecodeVotes(roster, body)->round;
}

ExitCode VerifyEvidenceFile(const Context& context, const EvidenceOptions& options) {
  const absl::StatusOr<std::string> bytes = ReadFileBytes(options.file, limits::kMaxBundleBytes);
  const absl::StatusOr<EvidenceRecord> record = DecodeEvidence(bytes.value_or(""));
  const auto verify = [&](const Roster& trusted) {
    return record.ok() ? VerifyEvidence(trusted, Ed25519Scheme(), record->evidence) : record.status();
  };
  const absl::StatusOr<std::optional<Roster>> roster =
      LoadTrustedRoster(options, [&](const Roster& earlier) { return verify(earlier).ok(); });
  if (!roster.ok()) return context.Fail(roster.status());
  if (!*roster) {
    return context.Fail(ExitCode::kNotAuthenticated,
                        "the keys of the nodes are unknown; set --roster to the council's roster");
  }
  if (!bytes.ok()) return context.Fail(ExitCode::kError, bytes.status());
  absl::Status status = verify(**roster);
  if (const std::string cause = WhyNoProof(*bytes); !status.ok() && !cause.empty()) {
    status = absl::InvalidArgumentError(cause);
  }
  if (!status.ok()) {
    if (options.json) {
      context.out << DumpJson({{"valid", false}, {"detail", std::string(status.message())}});
    }
    // Evidence does not name its roster, so another one fails like a wrong signature.
    return context.Fail(ExitCode::kProofInvalid,
                        Concat("the evidence in ", options.file, " is invalid: ",
                               PrintableLine(MessageOf(status)),
                               record.ok() ? Concat(". ", kPassEarlierRoster) : ""));
  }
  const RosterNode& author = (*roster)->node(record->evidence.author);
  const std::string round = SignedRound(**roster, record->evidence).Hex();
  const std::string_view statements = StatementsOf(record->evidence.type);
  if (options.json) {
    context.out << DumpJson({{"valid", true},
                             {"cluster_id", (*roster)->cluster_id().Hex()},
                             {"author", author.name},
                             {"key", author.key.Hex()},
                             {"two_different", statements},
                             {"round_id", round}});
  } else {
    context.out << "The evidence is valid: " << PrintableLine(author.name)
                << " signed two different " << statements << ", which no honest node does.\n"
                << "Round      " << round << "\n"
                << "Key        " << author.key.Hex() << "\n"
                << "Cluster    " << (*roster)->cluster_id().Hex() << "\n";
  }
  return ExitCode::kOk;
}

}  // namespace

void AddEvidenceCommands(CLI::App& app, Context& context) {
  CLI::App* evidence = app.add_subcommand(
      "evidence", "List, export and verify evidence that a node signed contradicting statements");
  evidence->require_subcommand(1);
  {
    const auto [ls, options] = AddOnlineCommand<EvidenceOptions>(
        *evidence, context, "ls", "List the evidence of a node", ListEvidence);
    AddJsonFlag(ls, options->json);
    SetExamples(ls, {"decentctl evidence ls", "decentctl evidence ls --json"});
  }
  {
    const auto [save, options] = AddOnlineCommand<EvidenceOptions>(
        *evidence, context, "export", "Save evidence to a file", ExportEvidence);
    save->add_option("id", options->id, "Id of the evidence, or its first digits")->required();
    save->add_option("--out", options->file, "File for the evidence; an existing file is replaced")
        ->required();
    SetExamples(save, {"decentctl evidence export 9b2e --out dave.evidence"});
  }
  const auto options = std::make_shared<EvidenceOptions>();
  CLI::App* verify = evidence->add_subcommand("verify", "Verify evidence offline with the roster");
  AddTrustOptions(verify, *options);
  verify->add_option("file", options->file, "File from 'decentctl evidence export'")->required();
  AddJsonFlag(verify, options->json);
  SetExamples(verify, {"decentctl evidence verify dave.evidence --roster roster.yaml",
                       "decentctl evidence verify dave.evidence --json"});
  SetAction(verify, context,
            [options, &context] { return VerifyEvidenceFile(context, *options); });
}

}  // namespace decentd
