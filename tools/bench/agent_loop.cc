#include "tools/bench/agent_loop.h"

#include <algorithm>
#include <array>
#include <future>
#include <random>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "node/questions/client/operator_client.h"
#include "tools/bench/agent_models.h"

namespace decentd::bench {
namespace {

using Json = nlohmann::ordered_json;

constexpr size_t kResultBytes = 4'150;  // 100 steps give a request of 434 KB
constexpr size_t kKiB = 1024, kMiB = kKiB * kKiB;

// The messages of an agent that reads one file in each step, as JSON without the brackets.
class AgentHistory {
 public:
  explicit AgentHistory(uint64_t seed) : random_(seed) {}

  // Random words with numbers, so that no two files share a part.
  void AddStep(size_t bytes = kResultBytes) {
    constexpr std::array kWords{"return ", "const ", "value_", "if (",
                                "size",    "); ",    "node.",  " = "};
    std::string file;
    while (file.size() < bytes) {
      file += kWords[random_() % kWords.size()];
      if (random_() % 4 == 0) absl::StrAppend(&file, random_() % 1'000);
    }
    ++steps_;
    absl::StrAppend(&json_, R"(,{"role":"assistant","tool_calls":[{"id":"call_)", steps_,
                    R"(","type":"function","function":{"name":"read","arguments":)",
                    R"("{\"path\":\"next.cc\"}"}}]},{"role":"tool","tool_call_id":"call_)", steps_,
                    R"(","content":")", file, "\"}");
  }
  const std::string& GrownTo(size_t bytes) {
    while (json_.size() + 18 * kKiB < bytes) AddStep(16 * kKiB);
    return json_;
  }
  const std::string& json() const { return json_; }

 private:
  std::mt19937_64 random_;
  int steps_ = 0;
  std::string json_ = R"({"role":"user","content":"Read all files, and find the bug."})";
};

// Each step of the measurement adds its rows to `column_`.
class AgentRun {
 public:
  AgentRun(const AgentLoop& loop, LocalCouncil& council, AgentModels& models,
           const Interrupted& interrupted)
      : loop_(loop), council_(council), models_(models), interrupted_(interrupted) {}

  absl::StatusOr<Json> Measure() {
    std::vector steps{&AgentRun::Loop, &AgentRun::Traffic, &AgentRun::Cache, &AgentRun::Picture};
    if (loop_.large) steps.insert(steps.end(), {&AgentRun::Memory, &AgentRun::Longest});
    for (const auto step : steps) {
      absl::Status status = (this->*step)();
      if (status.ok()) status = WaitUntilQuiet(council_, interrupted_);
      if (!status.ok()) return status;
      models_.Take();
    }
    return column_;
  }

 private:
  // INVALID_ARGUMENT if the node rejects the request.
  absl::Status Ask(const std::string& model, const std::string& messages) const {
    if (interrupted_()) return absl::CancelledError("interrupted");
    const absl::StatusOr<HttpResponse> reply = Perform(
        {council_.clients().front()->url(), ""}, {},
        {.method = "POST",
         .path = "/v1/chat/completions",
         .body = absl::StrCat(R"({"model":")", model, R"(","messages":[)", messages,
                              R"(],"tools":[{"type":"function","function":{"name":"read",)",
                              R"("parameters":{"type":"object","properties":{"path":{}}}}}]})"),
         .timeout = absl::Minutes(10)});
    if (!reply.ok()) return reply.status();
    return reply->status == 200 ? absl::OkStatus() : ErrorOf(*reply);
  }

  absl::Status Loop() {
    AgentHistory history(1);
    double tokens = 0, of_one_model = 0, in_sequence = 0;
    const absl::Time begin = absl::Now();
    for (; steps_ < loop_.steps; ++steps_) {
      history.AddStep();
      const absl::Status asked = Ask(loop_.model, history.json());
      if (absl::IsInvalidArgument(asked) && steps_ > 0) break;
      if (!asked.ok()) return asked;
      const AgentModels::Calls calls = models_.Take();
      tokens += static_cast<double>(calls.answer_tokens + calls.judge_tokens);
      of_one_model += static_cast<double>(calls.answer_tokens) / static_cast<double>(calls.answers);
      in_sequence += calls.judgements > 0 ? 2 : 1;
      column_["conversation_mb"] = static_cast<double>(history.json().size()) / 1e6;
    }
    column_["steps"] = steps_;
    column_["step_ms"] = absl::ToDoubleMilliseconds(absl::Now() - begin) / steps_;
    column_["tokens_against_one_model"] = tokens / of_one_model;
    column_["calls_in_sequence"] = in_sequence / steps_;
    return absl::OkStatus();
  }

  absl::Status Traffic() {
    const absl::StatusOr<Counters> counters = ReadCounters(council_);
    if (!counters.ok()) return counters.status();
    column_["sent_mb"] = static_cast<double>(counters->bytes_sent) / 1e6;
    const auto node = OperatorClient::For(loop_.council.directory + "/node0/data");
    if (!node.ok()) return node.status();
    // A write in the background makes RocksDB reserve a MiB of memory, which counts as disk space.
    // A compaction that leaves the size unchanged has met no such write.
    auto compacted = node->Compact();
    for (int i = 0; i < 20 && compacted.ok() && compacted->bytes_before != compacted->bytes_after;
         ++i) {
      compacted = node->Compact();
    }
    if (compacted.ok()) column_["disk_mb"] = static_cast<double>(compacted->bytes_after) / 1e6;
    return compacted.status();
  }

  // Repeats two steps from the middle of the loop with judges.
  absl::Status Cache() {
    AgentHistory history(1);
    for (int i = 0; i < steps_ / 2; ++i) history.AddStep();
    std::array<std::string, 2> prompts;
    for (std::string& prompt : prompts) {
      history.AddStep();
      if (absl::Status asked = Ask("decent", history.json()); !asked.ok()) return asked;
      prompt = models_.Take().judge_prompt;
      if (prompt.empty()) return absl::OkStatus();  // the round did not wait for this judge
    }
    const auto shared = std::ranges::mismatch(prompts[0], prompts[1]).in1 - prompts[0].begin();
    column_["reusable_percent"] =
        100.0 * static_cast<double>(shared) / static_cast<double>(prompts[0].size());
    return absl::OkStatus();
  }

  absl::Status Picture() {
    const absl::Status asked =
        Ask("decent",
            R"({"role":"user","content":[{"type":"text","text":"Read this."},{"type":"image_url",)"
            R"("image_url":{"url":"data:image/gif;base64,)"
            R"(R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs="}}]})");
    if (!asked.ok() && !absl::IsInvalidArgument(asked)) return asked;
    const AgentModels::Calls calls = models_.Take();
    column_["pictures"] = !asked.ok()                    ? "rejected"
                          : calls.answered_pictures == 0 ? "replaced"
                          : calls.judged_pictures == 0   ? "answered"
                                                         : "judged";
    return absl::OkStatus();
  }

  // All conversations are new to the council, and have the same sponsor.
  absl::Status Memory() {
    std::vector<std::string> conversations;
    for (uint64_t i = 0; i < 8; ++i) conversations.push_back(AgentHistory(2 + i).GrownTo(4 * kMiB));
    std::vector<std::future<absl::Status>> replies;
    for (const std::string& messages : conversations) {
      replies.push_back(std::async(std::launch::async, [&] { return Ask("decent", messages); }));
    }
    absl::Status status;
    for (auto& reply : replies) status.Update(reply.get());
    if (absl::IsInvalidArgument(status)) return absl::OkStatus();
    uint64_t peak = 0;
    for (const DaemonProcess& one : council_.daemons()) peak = std::max(peak, one.PeakBytes());
    column_["peak_mb"] = static_cast<double>(peak) / 1e6;
    return status;
  }

  absl::Status Longest() {
    for (size_t bytes = 32 * kMiB;; bytes /= 2) {
      const absl::Status asked = Ask(loop_.model, AgentHistory(1).GrownTo(bytes));
      if (absl::IsInvalidArgument(asked) && bytes > kKiB) continue;
      column_["longest_mib"] = static_cast<double>(bytes) / kMiB;
      return asked;
    }
  }

  const AgentLoop& loop_;
  LocalCouncil& council_;
  AgentModels& models_;
  const Interrupted& interrupted_;
  int steps_ = 0;
  Json column_ = {{"release", loop_.release}, {"model", loop_.model}};
};

}  // namespace

absl::StatusOr<Json> MeasureAgentLoop(AgentLoop loop, const Interrupted& interrupted) {
  AgentModels models;
  if (absl::Status status = models.Start(); !status.ok()) return status;
  loop.council.model_url = [&](int node, bool judge) { return models.Url(node, judge); };
  absl::StatusOr<LocalCouncil> council = StartCouncil(loop.council, interrupted);
  if (!council.ok()) return council.status();
  return AgentRun(loop, *council, models, interrupted).Measure();
}

std::string AgentLoopTable(const Json& columns) {
  constexpr std::pair<const char*, const char*> kRows[] = {
      {"release", "release"},
      {"model", "model"},
      {"steps", "accepted steps"},
      {"conversation_mb", "last conversation, MB"},
      {"tokens_against_one_model", "tokens, against one model"},
      {"calls_in_sequence", "model calls in sequence"},
      {"reusable_percent", "judge's prompt that the next step reuses, %"},
      {"sent_mb", "bytes between nodes, MB"},
      {"disk_mb", "disk of one node after compaction, MB"},
      {"step_ms", "mean time of a step, ms"},
      {"longest_mib", "longest conversation, MiB"},
      {"pictures", "pictures"},
      {"peak_mb", "memory of a node with 8 times 4 MiB, MB"}};
  std::string table;
  for (const auto& [key, title] : kRows) {
    absl::StrAppendFormat(&table, "%-44s", title);
    for (const Json& column : columns) {
      const Json value = column.value(key, Json("-"));
      absl::StrAppendFormat(&table, "%13s",
                            value.is_string()         ? value.get<std::string>()
                            : value.is_number_float() ? absl::StrFormat("%.2f", value.get<double>())
                                                      : value.dump());
    }
    table += "\n";
  }
  return table;
}

}  // namespace decentd::bench
