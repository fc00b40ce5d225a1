#include "tools/decentctl/base/models.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <memory>
#include <set>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/config/providers.h"
#include "node/daemon/model_config.h"
#include "node/daemon/spending_setup.h"
#include "node/llm/backends/http/http_backend.h"
#include "node/llm/compose/formats.h"
#include "node/llm/compose/make_models.h"
#include "node/proof/facts.h"
#include "node/spending/folder_ledger.h"
#include "tools/decentctl/base/load.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::doctor {
namespace {

using std::chrono::milliseconds;

constexpr const char* kQuestion = "What is the capital of France? Answer in one sentence.";
constexpr const char* kRight = "The capital of France is Paris.";
constexpr const char* kAbsurd = "The capital of France is a green seven that sings on Tuesdays.";

constexpr size_t kQuestionWords = 3'000;        // a conversation with some history
constexpr uint32_t kUsualAnswerTokens = 1'024;  // if max_tokens is not set

template <class T>
struct Reply {
  std::variant<T, Abstain> result;
  double seconds = 0;
};

// Runs start(i, done) for each i, and waits for all.
template <class T, class Start>
std::vector<Reply<T>> Ask(size_t count, Start start) {
  const auto begin = std::chrono::steady_clock::now();
  std::vector<std::future<Reply<T>>> futures;
  for (size_t i = 0; i < count; ++i) {
    const auto promise = std::make_shared<std::promise<Reply<T>>>();
    futures.push_back(promise->get_future());
    start(i, [promise, begin](std::variant<T, Abstain> result) {
      const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
      promise->set_value(Reply<T>{std::move(result), took.count()});
    });
  }
  std::vector<Reply<T>> replies;
  for (auto& future : futures) replies.push_back(future.get());
  return replies;
}

// The daemon also uses another round for each call.
RoundId MakeRound(uint64_t number) { return {Sha256(absl::StrCat("doctor ", number))}; }

std::shared_ptr<const Conversation> Asking(std::string question) {
  return std::make_shared<Conversation>(Conversation{{{"user", std::move(question)}}});
}

// Servers also reject an unknown model with words that the table of rejections lacks.
bool MayBeUnknownModel(const Abstain& abstain) {
  using enum AbstainCause;
  return abstain.reason == AbstainReason::kModelFailed &&
         std::set{kUnknownModel, kWrongApi, kForbidden, kOther}.contains(abstain.cause);
}

// Advice after an error that an unknown model can cause. Empty if the server lists the model.
std::string OfferedModels(const ModelBackend& backend, const Abstain& abstain) {
  constexpr size_t kMaxBytes = 1'000;
  const auto* server = std::get_if<OpenAiBackend>(&backend);
  if (server == nullptr || !MayBeUnknownModel(abstain)) return "";
  std::vector<std::string> names = ListedModels(*server);
  if (names.empty() || std::ranges::count(names, server->model) > 0) return "";
  // Similar names come first.
  std::ranges::sort(names, {}, [&](const std::string& name) {
    return std::pair(name.begin() - std::ranges::mismatch(name, server->model).in1, name);
  });
  return "; the server offers: " + Shorten(PrintableLine(Join(names, ", ")), kMaxBytes);
}

milliseconds TimeLimit(const PhaseDeadlines& deadlines) {
  return milliseconds(uint64_t{deadlines.hard_ms} * 9 / 10);  // as Replica::ScheduleOf
}

uint32_t Concurrency(const ModelBackend& backend) {
  if (const auto* openai = std::get_if<OpenAiBackend>(&backend)) return openai->concurrency;
  if (const auto* exec = std::get_if<ExecBackend>(&backend)) return exec->concurrency;
  return 1;
}

uint32_t AnswerTokens(const NodeConfig& config) {
  const auto* openai =
      config.answer_model ? std::get_if<OpenAiBackend>(&*config.answer_model) : nullptr;
  return openai == nullptr ? kUsualAnswerTokens : openai->max_tokens.value_or(kUsualAnswerTokens);
}

class Examination {
 public:
  Examination(Models& models, const NodeConfig& config, const Roster& roster,
              std::ostream& progress, milliseconds limit, std::shared_ptr<spending::Meter> meter)
      : models_(models), config_(config), roster_(roster), progress_(progress), limit_(limit),
        meter_(std::move(meter)) {}

  Findings Try() {
    if ((!config_.answer_model || AskAnswer()) && config_.judge_model) AskJudge();
    return std::move(findings_);
  }

  Findings Run() {
    if (config_.answer_model) {
      progress_ << "Testing the answering model with a short question ...\n";
      if (AskAnswer()) {
        progress_ << "Testing it with long prompts. This can take minutes ...\n";
        AskLongAnswers();
      }
    }
    if (config_.judge_model) {
      progress_ << "Testing the judging model with two short answers ...\n";
      if (AskJudge()) {
        progress_ << "Testing it with long answers. This can take minutes ...\n";
        AskLongJudgements();
      }
    }
    for (const std::string& line : models_.adaptations()) {
      findings_.push_back({State::kOk, "request parameters", PrintableLine(line),
                           "the server rejected this, and the node adapts its requests"});
    }
    return std::move(findings_);
  }

 private:
  CallSchedule Within(milliseconds limit) const { return {.time_limit = limit, .meter = meter_}; }

  // A spent budget is no fault of the model, and must not prevent a start.
  bool WarnIfOverBudget(const char* subject, const Abstain& abstain) {
    if (abstain.reason != AbstainReason::kOverBudget) return false;
    findings_.push_back({.state = State::kWarning,
                         .subject = subject,
                         .detail = "not tested: " + PrintableLine(abstain.detail),
                         .advice = "see 'decentctl usage', and 'spending' in node.yaml",
                         .advises_file = true});
    return true;
  }

  bool Failed(const char* subject, const char* setting, const ModelBackend& backend,
              const Abstain& abstain) {
    if (WarnIfOverBudget(subject, abstain)) return false;
    findings_.push_back(
        {.state = State::kFailure,
         .subject = subject,
         .detail = PrintableLine(abstain.detail) + OfferedModels(backend, abstain),
         .advice = absl::StrCat("check ", setting, " in node.yaml and the model's server; ",
                                "docs/reference/CONFIGURATION.md describes the settings"),
         .timed_out = abstain.reason == AbstainReason::kModelTimedOut,
         .cause = abstain.cause,
         .advises_file = true});
    return false;
  }

  bool AskAnswer() {
    const auto reply = Ask<Answer>(1, [&](size_t, AnswerDone done) {
      AnswerRequest request{MakeRound(0), Asking(kQuestion)};
      request.schedule = Within(std::min(limit_, TimeLimit(roster_.parameters().answer)));
      models_.Answer(std::move(request), std::move(done));
    });
    if (const auto* abstain = std::get_if<Abstain>(&reply[0].result)) {
      return Failed("answering model", "models.answer", *config_.answer_model, *abstain);
    }
    const Answer& answer = std::get<Answer>(reply[0].result);
    findings_.push_back({State::kOk, "answering model",
                         absl::StrFormat("%s, in %.1f s: %s", PrintableLine(answer.model),
                                         reply[0].seconds, Shorten(PrintableLine(answer.text), 120)),
                         ""});
    return true;
  }

  bool AskJudge() {
    const auto reply = Ask<Judgement>(1, [&](size_t, JudgeDone done) {
      JudgeRequest request{MakeRound(0), Asking(kQuestion),
                           {{NodeIndex{0}, Sha256(kRight), kRight},
                            {NodeIndex{1}, Sha256(kAbsurd), kAbsurd}},
                           roster_.parameters().criteria};
      request.schedule = Within(std::min(limit_, TimeLimit(roster_.parameters().sheet)));
      request.overall = true;
      models_.Judge(std::move(request), std::move(done));
    });
    if (const auto* abstain = std::get_if<Abstain>(&reply[0].result)) {
      return Failed("judging model", "models.judge", config_.judge_model->backend, *abstain);
    }
    const Judgement& judgement = std::get<Judgement>(reply[0].result);
    const double right = Points(judgement.entries[0], Reading::kCriteria);
    const double absurd = Points(judgement.entries[1], Reading::kCriteria);
    findings_.push_back(
        {right > absurd ? State::kOk : State::kWarning, "judging model",
         absl::StrFormat("%s, in %.1f s: %.1f of 20 for a right answer, %.1f for an absurd one",
                         PrintableLine(judgement.scorer), reply[0].seconds, right, absurd),
         right > absurd ? ""
                        : "the model cannot distinguish a right answer from an absurd one, so its "
                          "scores are random; use a better model"});
    return true;
  }

  template <class T>
  void AddLoad(Load load, const std::vector<Reply<T>>& replies, const PhaseDeadlines& deadlines) {
    const char* subject = load.phase == Phase::kAnswer ? "answers under load" : "scores under load";
    for (const Reply<T>& reply : replies) {
      if (const auto* abstain = std::get_if<Abstain>(&reply.result)) {
        if (WarnIfOverBudget(subject, *abstain)) return;
        load.failures.push_back(PrintableLine(abstain->detail));
      } else {
        load.seconds.push_back(reply.seconds);
      }
    }
    findings_.push_back(JudgeLoad(load, deadlines));
  }

  void AskLongAnswers() {
    const PhaseDeadlines& deadlines = roster_.parameters().answer;
    const auto replies =
        Ask<Answer>(Concurrency(*config_.answer_model), [&](size_t i, AnswerDone done) {
          AnswerRequest request{
              MakeRound(i + 1),
              Asking(LongText(kQuestionWords, i) + "\n\nSummarise these notes in 100 words.")};
          request.schedule = Within(TimeLimit(deadlines));
          models_.Answer(std::move(request), std::move(done));
        });
    AddLoad({Phase::kAnswer, absl::StrCat("a prompt of ", kQuestionWords, " words")}, replies,
            deadlines);
  }

  void AskLongJudgements() {
    const PhaseDeadlines& deadlines = roster_.parameters().sheet;
    const int answers = roster_.panel_size(Phase::kAnswer);
    const uint32_t tokens = AnswerTokens(config_);
    const auto replies =
        Ask<Judgement>(Concurrency(config_.judge_model->backend), [&](size_t i, JudgeDone done) {
          JudgeRequest request{
              MakeRound(i + 1), Asking(kQuestion), {}, roster_.parameters().criteria};
          for (int author = 0; author < answers; ++author) {
            // An English word has about 4/3 tokens.
            std::string text = LongText(size_t{tokens} * 3 / 4, i * 1000 + author);
            request.answers.push_back(
                {NodeIndex{static_cast<uint16_t>(author)}, Sha256(text), std::move(text)});
          }
          request.schedule = Within(TimeLimit(deadlines));
          request.overall = true;
          models_.Judge(std::move(request), std::move(done));
        });
    Load load{Phase::kSheet, absl::StrCat(answers, " answers of ", tokens, " tokens")};
    load.shortened = std::ranges::any_of(replies, [](const Reply<Judgement>& reply) {
      const auto* judgement = std::get_if<Judgement>(&reply.result);
      return judgement != nullptr && judgement->shortened;
    });
    AddLoad(std::move(load), replies, deadlines);
  }

  Models& models_;
  const NodeConfig& config_;
  const Roster& roster_;
  std::ostream& progress_;
  const milliseconds limit_;  // for the short calls
  const std::shared_ptr<spending::Meter> meter_;
  Findings findings_;
};

Findings Examine(const NodeConfig& config, const Roster& roster, std::ostream& progress,
                 milliseconds limit, spending::Ledger& of_new_node, Findings (Examination::*run)()) {
  spending::FolderLedger stored(LedgerFolder(config));
  spending::Spending::Options options = SpendingOptions(config);
  options.node = spending::kTests;
  std::error_code unreadable;
  const bool exists = std::filesystem::is_regular_file(config.roster, unreadable);
  spending::Spending budget(exists ? stored : of_new_node, std::move(options));
  absl::StatusOr<llm::ModelsConfig> models_config = MakeModelsConfig(config, ProcessEnvironment());
  if (models_config.ok()) models_config->waits_for_servers = false;
  const absl::StatusOr<std::unique_ptr<Models>> models =
      models_config.ok() ? llm::MakeModels(*models_config) : models_config.status();
  if (!models.ok()) {
    return {{.state = State::kFailure,
             .subject = "models",
             .detail = std::string(models.status().message()),
             .advice = "correct 'models' in node.yaml",
             .advises_file = true}};
  }
  return (Examination(**models, config, roster, progress, limit, budget.ForTests()).*run)();
}

}  // namespace

std::vector<std::string> ListedModels(OpenAiBackend server) {
  if (!ResolveHeaders(server.headers, ProcessEnvironment()).ok()) return {};
  return llm::ListModels(server, *llm::FindFormat(server.format),
                         ResolveApiKey(server, ProcessEnvironment()).value_or(""));
}

Findings AskModels(const NodeConfig& config, const Roster& roster, std::ostream& progress) {
  spending::MemoryLedger of_new_node;
  return Examine(config, roster, progress, kFirstReply, of_new_node, &Examination::Run);
}

Findings TryModels(const NodeConfig& config, const Roster& roster, milliseconds limit,
                   spending::Ledger& of_new_node) {
  std::ostream silent(nullptr);
  return Examine(config, roster, silent, limit, of_new_node, &Examination::Try);
}

}  // namespace decentd::doctor
