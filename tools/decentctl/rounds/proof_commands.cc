// decentctl verify and replay, which need no node if the proof is a file.
#include <algorithm>
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/embedded_file.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/questions/asking/proof_file.h"
#include "node/questions/report/decent_json.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/receipt_json.h"
#include "tools/decentctl/rounds/fetch_round.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/no_proof.h"
#include "tools/decentctl/rounds/proved_round.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/proof_view.h"
#include "tools/decentctl/view/receipt_report.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {

// Written by cmake/Embed.cmake.
const std::vector<EmbeddedFile>& VerifyPage();

namespace {

using Json = nlohmann::ordered_json;

struct ProofOptions : TrustOptions {
  std::string bundle = kLastRound, rule, page;
  bool json = false, explain = false, details = false;
  bool has_bundle = false;  // the command line names it
};

using LoadedProof = std::variant<InquiryResult, CheckedReceipt, ExitCode>;

// The verified proof, or the exit status after the error was reported.
template <class Checked>
LoadedProof Reported(const Context& context, const ProofOptions& options,
                     absl::StatusOr<Checked> proof) {
  if (proof.ok()) return *std::move(proof);
  // "check: detail"
  const std::string message(proof.status().message());
  if (options.json) {
    const size_t colon = message.find(": ");
    context.out << DumpJson(
        {{"valid", false},
         {"failed_check", message.substr(0, colon)},
         {"detail", colon == std::string::npos ? "" : message.substr(colon + 2)}});
  }
  return context.Fail(ExitCode::kProofInvalid,
                      absl::StrCat("the proof in ", options.bundle, " is invalid; failed check: ",
                                   PrintableLine(message)));
}

// An existing file has priority.
bool NamesRound(const std::string& word) {
  const bool id = word.size() >= 8 && word.find_first_not_of("0123456789abcdef") == word.npos;
  return (id || word == kLastRound) && !up::Exists(word);
}

LoadedProof FetchStored(const Context& context, const ProofOptions& options) {
  OnlineOptions online;
  static_cast<TrustOptions&>(online) = options;
  online.json = options.json;
  absl::StatusOr<OnlineSetup> setup = SetUpForReading(online, context.invocation);
  if (setup.ok()) PutSilentNodesLast(*setup);
  if (absl::IsNotFound(setup.status()) && options.bundle == kLastRound) {
    return context.Fail(ExitCode::kUsage, "no proof; add the path of a bundle or receipt");
  }
  if (!setup.ok()) return context.Fail(setup.status());
  auto fetched = FetchRound(context, online, *setup, options.bundle);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  return InquiryResult(std::get<Answered>(std::move(fetched)));
}

LoadedProof Load(const Context& context, const ProofOptions& options) {
  if (options.bundle.empty()) return context.Fail(ExitCode::kUsage, "the path of the proof is empty");
  if (NamesRound(options.bundle)) return FetchStored(context, options);
  const auto check = [&](const auto& verify) -> LoadedProof {
    const auto roster = LoadTrustedRoster(options, [&](const Roster& r) { return verify(&r).ok(); });
    if (!roster.ok()) return context.Fail(roster.status());
    return Reported(context, options, verify(*roster ? &**roster : nullptr));
  };
  const absl::StatusOr<std::string> bytes =
      ReadFileBytes(options.bundle, 2 * limits::kMaxBundleBytes);
  if (!bytes.ok()) return context.Fail(ExitCode::kError, bytes.status());
  if (bytes->starts_with(kReceiptMark)) {
    return check([&](const Roster* trusted) { return VerifyReceipt({*bytes}, trusted); });
  }
  // Some shells save a reply with a byte order mark, or as UTF-16.
  const bool marked = !bytes->empty() && static_cast<unsigned char>(bytes->front()) >= 0xEF;
  const absl::StatusOr<std::string> text =
      marked ? ReadTextFile(options.bundle, limits::kMaxBundleBytes) : bytes;
  if (text.ok() && Trim(*text).starts_with('{')) {
    return check([&](const Roster* trusted) { return VerifyReceiptJson(*text, trusted); });
  }
  return check([&](const Roster* trusted) -> absl::StatusOr<InquiryResult> {
    absl::StatusOr<InquiryResult> proof = VerifyProofFile(*bytes, trusted);
    const std::string cause = proof.ok() ? "" : WhyNoProof(*bytes);
    if (cause.empty()) return proof;
    const std::string error = MessageOf(proof.status());  // begins with the name of the check
    return InvalidArgument(error.substr(0, error.find(": ")), ": ", cause);
  });
}

// A valid proof of a failed round is a success. The error comes last, where a long text cannot
// displace it.
ExitCode Conclude(const Context& context, const ProofOptions& options, bool authenticated) {
  if (authenticated) return ExitCode::kOk;
  if (options.json) return ExitCode::kNotAuthenticated;
  return context.Fail(ExitCode::kNotAuthenticated,
                      "the proof only matches the roster that it contains\n"
                      "  Anyone can create a roster. Set --roster to one that you trust");
}

ExitCode ShowReceipt(const Context& context, const ProofOptions& options,
                     const CheckedReceipt& receipt) {
  if (options.json) {
    Json json = {{"valid", true}};
    json.update(ReceiptAsJson(receipt));
    context.out << DumpJson(json);
  } else {
    context.out << SignaturesInWords(receipt.signers.size(), receipt.roster, receipt.authenticated,
                                     context.screen)
                << DescribeReceipt(receipt, context.screen, options.details);
  }
  return Conclude(context, options, receipt.authenticated);
}

std::string DescribeProof(const Context& context, const ProofOptions& options,
                          const RoundReport& report) {
  const Screen& screen = context.screen;
  const std::string text = Concat(DescribeSignedQuestion(report, screen),
                                  DescribeSignedResult(report, screen, options.details),
                                  options.details ? DescribeChecks(report.proof.checks, screen) : "");
  if (!options.explain) return text;
  if (!report.winner) return options.details ? text : text + UnjudgedAnswers(report, screen);
  return Concat(text, DescribeReasons(report, screen, context.invocation),
                DescribeDecision(report, screen));
}

ExitCode NeedsBundle(const Context& context, const CheckedReceipt& receipt) {
  return context.Fail(ExitCode::kUsage,
                      absl::StrCat("a receipt has no score sheets; get the bundle with "
                                   "'decentctl rounds export ", receipt.round.Hex(), "'"));
}

// The offline page, with this proof and its report in place of the template's `null`.
std::string PageWithProof(const InquiryResult& result) {
  const Json embedded = {{"proof", absl::Base64Escape(ProofFileOf(result))},
                         {"report", DecentJson(ReportOf(result), ReportDetail::kExplained)}};
  // A judge's reason must not end the element of the script.
  const std::string json = absl::StrReplaceAll(Dump(embedded), {{"<", "\\u003c"}});
  return absl::StrReplaceAll(
      std::string(VerifyPage().front().content),
      {{R"(id="embedded">null<)", Concat(R"(id="embedded">)", json, "<")}});
}

ExitCode WritePage(const Context& context, const std::string& path) {
  const absl::Status written = CreateFile(path, VerifyPage().front().content);
  if (!written.ok()) return context.Fail(ExitCode::kError, written);
  context.out << "Created " << PrintableLine(path)
              << ". Open it in a browser to verify proofs offline.\n";
  return ExitCode::kOk;
}

ExitCode Verify(const Context& context, const ProofOptions& options) {
  const bool wants_page = !options.page.empty();
  if (wants_page && !options.has_bundle) return WritePage(context, options.page);
  const auto loaded = Load(context, options);
  if (const auto* code = std::get_if<ExitCode>(&loaded)) return *code;
  if (const auto* receipt = std::get_if<CheckedReceipt>(&loaded)) {
    if (options.explain || wants_page) return NeedsBundle(context, *receipt);
    return ShowReceipt(context, options, *receipt);
  }
  if (wants_page) {
    const absl::Status written =
        CreateFile(options.page, PageWithProof(std::get<InquiryResult>(loaded)));
    if (!written.ok()) return context.Fail(ExitCode::kError, written);
    context.err << "Created " << PrintableLine(options.page)
                << ". It contains the whole conversation, and opens offline in a browser.\n";
  }
  const RoundReport report = ReportOf(std::get<InquiryResult>(loaded));
  const CheckedBundle& bundle = report.proof;
  if (options.json) {
    Json json = {{"valid", true}};
    json.update(RoundAsJson(report));
    context.out << DumpJson(json);
  } else {
    context.out << DescribeProof(context, options, report);
  }
  if (IsMergePass(bundle.query) && report.earlier == nullptr) {
    return context.Fail(
        ExitCode::kNotFound,
        absl::StrCat("the file has only a second pass, so its quotation of the first round is not "
                     "checked; 'decentctl rounds export ", bundle.round.Hex(), "' saves both rounds"));
  }
  if (const auto merge = MergeOf(report); merge && merge->quotation_checked == false) {
    return context.Fail(ExitCode::kNotFound,
                        "the second pass has the prompt of a later release, so its quotation of "
                        "the first round is not checked; upgrade decentctl");
  }
  return Conclude(context, options, bundle.authenticated);
}

ExitCode Replay(const Context& context, const ProofOptions& options) {
  const std::optional<Rule> rule = RuleFromName(options.rule);
  const auto loaded = Load(context, options);
  if (const auto* code = std::get_if<ExitCode>(&loaded)) return *code;
  if (const auto* receipt = std::get_if<CheckedReceipt>(&loaded)) {
    return NeedsBundle(context, *receipt);
  }
  const CheckedBundle& bundle = *std::get<InquiryResult>(loaded).proof;
  if (!bundle.input || !bundle.aggregate) {
    return context.Fail(ExitCode::kFailedAsAgreed,
                        absl::StrCat("the round has no scores, because it failed (",
                                     std::string(OutcomeName(bundle.verdict.outcome)), ")"));
  }
  if (IsCheck(bundle.query)) {
    return context.Fail(ExitCode::kUsage, "the round is a check, which has no winner");
  }
  if (bundle.verdict.unjudged()) {
    return context.Fail(ExitCode::kUsage,
                        "the round has no scores, because it was decided without judges");
  }
  const AggregateResult other = Aggregate(bundle.roster, *rule, *bundle.input);
  const auto before = AnswersOf(bundle, bundle.aggregate), after = AnswersOf(bundle, other);
  const std::string& winner = before[WinnerIn(*bundle.aggregate)].name;
  const std::string& other_winner = after[WinnerIn(other)].name;
  const ExitCode code = bundle.authenticated ? ExitCode::kOk : ExitCode::kNotAuthenticated;
  if (options.json) {
    Json json = {{"round_id", bundle.round.Hex()},
                 {"authenticated", bundle.authenticated},
                 {"rule", RuleName(bundle.verdict.rule)},
                 {"replayed_rule", RuleName(*rule)},
                 {"winner", winner},
                 {"replayed_winner", other_winner},
                 {"tie", bundle.aggregate->tie},
                 {"replayed_tie", other.tie},
                 {"contested", OrNull(bundle.aggregate->contested)},
                 {"replayed_contested", OrNull(other.contested)}};
    json["answers"] = Json::array();
    for (const size_t position : other.ranking) {
      json["answers"].push_back(
          {{"agent", before[position].name},
           {"rank", before[position].rank},
           {"score", *before[position].points()},
           {"replayed_rank", after[position].rank},
           {"replayed_score", *after[position].points()}});
    }
    context.out << DumpJson(json);
    return code;
  }
  const MemberNames names{RoundReport(bundle)};
  using Align = TextTable::Align;
  TextTable table({{"answer of"},
                   {"rank", Align::kRight},
                   {"score", Align::kRight},
                   {"replayed rank", Align::kRight},
                   {"replayed score", Align::kRight}});
  for (const size_t position : other.ranking) {
    table.Add({names(before[position].name), absl::StrCat(before[position].rank),
               FormatMicroPoints(*before[position].score), absl::StrCat(after[position].rank),
               FormatMicroPoints(*after[position].score)});
  }
  context.out << "Rule of the round: " << RuleName(bundle.verdict.rule)
              << "; replayed with: " << RuleName(*rule) << "\n"
              << table.ToString(2)
              << (winner == other_winner ? "Both rules choose the same winner: "
                                         : "The replay chooses another winner: ")
              << names(other_winner) << ".\n"
              << (other.tie > 0 ? TieInWords(other.tie) + ".\n" : "")
              << ContestedInWords(other.contested, bundle.verdict.sheet_count,
                                  bundle.roster.panel_faulty(Phase::kSheet))
              << ".\n"
              << context.screen.Entry("Proof      ", DescribeTrust(bundle));
  return code;
}

}  // namespace

std::variant<history::SoughtRound, ExitCode> RoundNamedBy(const Context& context,
                                                          const TrustOptions& trust,
                                                          const std::string& word) {
  if (!up::Exists(word)) {
    const std::string id = LowerCase(word);
    if (id != kLastRound && NamesRound(id)) return history::SoughtRound{id};
    return context.Fail(ExitCode::kUsage, "expected the file of a proof, or at least 8 digits of a "
                                          "round's id; found " + PrintableLine(word));
  }
  const auto of = [](const auto& proof) {
    return history::SoughtRound{proof.round.Hex(), Sha256(proof.verdict.Encode())};
  };
  const LoadedProof loaded = Load(context, {trust, word, "", ""});
  if (const auto* result = std::get_if<InquiryResult>(&loaded)) {
    if (!result->proof->query.local) return of(*result->proof);
    return context.Fail(ExitCode::kUsage,
                        "no log lists this round, because it has stayed on one node; "
                        "use 'decentctl verify'");
  }
  if (const auto* receipt = std::get_if<CheckedReceipt>(&loaded)) return of(*receipt);
  return std::get<ExitCode>(loaded);
}

void AddProofCommands(CLI::App& app, Context& context) {
  const auto add = [&](const char* name, const char* help, auto action) {
    auto options = std::make_shared<ProofOptions>();
    CLI::App* command = app.add_subcommand(name, help);
    command->add_option("bundle", options->bundle,
                        "File from 'rounds export' or 'ask --save', id of a round, or 'last' "
                        "(default)");
    AddTrustOptions(command, *options);
    AddJsonFlag(command, options->json);
    SetAction(command, context, [&context, options, action] {
      return action(context, *options);
    });
    return std::pair(command, options);
  };
  {
    const auto [verify, options] =
        add("verify", "Verify the bundle or the receipt of a round offline", Verify);
    verify->add_option("--page", options->page,
                       "Create this file, a web page that verifies proofs offline. With BUNDLE, "
                       "the page contains this proof, its confidence and its scoreboard");
    verify->add_flag("--details", options->details, "Also show each check, the hashes, and how the round ran");
    verify->add_flag("--explain", options->explain, "Also show the judges' reasons");
    verify->get_option("bundle")
        ->each([given = options](const std::string&) { given->has_bundle = true; })
        ->description(
            "A bundle from 'rounds export' or 'ask --save', a receipt, a reply with a receipt, the "
            "id of a round, or 'last' (default)");
    SetExamples(verify,
                {"decentctl verify", "decentctl verify round.bundle --roster roster.yaml",
                 "decentctl verify reply.json --json", "decentctl verify --page verify.html",
                 "decentctl verify round.bundle --page round.html"});
  }
  {
    const auto [replay, options] =
        add("replay", "Compute the winner of a round with another aggregation rule", Replay);
    replay->add_option("--rule", options->rule, "Aggregation rule")
        ->required()
        ->check(CLI::IsMember(RuleNames()));
    SetExamples(replay, {"decentctl replay round.bundle --rule krum",
                         "decentctl replay round.bundle --rule median_of_totals --json"});
  }
}

}  // namespace decentd
