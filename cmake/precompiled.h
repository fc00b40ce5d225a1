// The precompiled header of the quick build. An edit of any header below compiles everything again,
// so list only those that a third of the units include anyway.
#include "cmake/library_headers.h"

#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>
#include <spdlog/logger.h>

#include <CLI/CLI.hpp>
#include <future>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/core/verdict.h"
#include "node/council/council.h"
#include "node/llm/model_options.h"
#include "node/proof/verify.h"

// These unused functions instantiate common templates once, instead of in each unit. GCC would
// still do it in each unit.
#ifdef __clang__
namespace decentd::precompiled {

template <typename Json>
void UseJson(const std::string& text) {
  Json json = Json::parse(text, nullptr, false);
  json[text] = {{"a", 1},       {"b", text},      {"c", true},
                {"d", 1.0},     {"e", size_t{1}}, {"f", int64_t{1}},
                {"g", nullptr}, {"h", text + ""}, {"i", std::vector<std::string>()}};
  json["a"].push_back(Json::array());
  json.update(Json::object());
  json.erase(text);
  for (const auto& item : json.items()) json = item.value() == json.at(item.key());
  json = json.dump() + json.template get<std::string>() + json.value("a", text);
}

// Each length of a string literal is a type of its own.
template <size_t kSize>
void UseLiteral(const char (&literal)[kSize], const nlohmann::ordered_json& json) {
  const nlohmann::ordered_json fields = {{literal, Concat(literal)}};
  if (json.contains(literal)) static_cast<void>(json.at(literal) == *json.find(literal));
  if constexpr (kSize > 2) {
    const char shorter[kSize - 1] = {};
    UseLiteral(shorter, fields);
  }
}

template <typename Value>
void UseValue(Value value) {
  std::vector<Value> values{value};
  values.push_back(value);
  values.push_back(Value(value));
  values = std::vector<Value>(values);
  const std::vector<Value> copies = values;
  values = copies;
  for (const Value& one : copies) values[values.size() - values.empty()] = one;
  for (Value& one : values) one = std::move(values.back());
  std::optional<Value> optional = value;
  const std::optional<Value> copy = optional;
  optional = copy;
  optional = std::optional<Value>(std::move(value));
  if (optional && copy.has_value()) optional = optional.value_or(*copy);
  absl::StatusOr<Value> result = std::move(*optional);
  if (!result.ok()) result = absl::StatusOr<Value>(result.status());
  value = *result;
}

template <typename Key>
void UseSet(const Key& key) {
  std::set<Key> keys{key};
  keys.insert(key);
  keys.insert(Key(key));
  const std::set<Key> copies = keys;
  for (const Key& one : copies) {
    if (copies.contains(one)) keys.erase(one);
  }
  keys = copies;
}

template <typename Value>
void UseMap(const std::string& key) {
  std::map<std::string, Value> values;
  values[key] = values[std::string(key)];
  const std::map<std::string, Value> copies = values;
  if (copies.find(key) != copies.end()) values = copies;
}

template <typename... Values>
void UseValues() {
  (UseValue(Values()), ...);
}

inline void Use(CLI::App& app, std::string text, const Roster& roster, const Verdict& verdict) {
  UseJson<nlohmann::json>(text);
  UseJson<nlohmann::ordered_json>(text);
  UseLiteral("most keys are shorter", nullptr);
  UseValues<std::string, std::string_view, std::vector<std::string>, std::filesystem::path, size_t,
            int64_t, uint32_t, double, NodeIndex, RoundId, Digest, Query, ChatMessage, ToolCall,
            Answer, Propose, Votes, Envelope, AggregateInput, AggregateResult, CouncilReply,
            RoundSummary, NodeStatus, ModelBackend, JudgeConfig>();
  UseValue(roster);
  UseValue(verdict);
  UseSet(text);
  UseSet(size_t{1});
  UseSet(PublicKey());
  UseSet(RoundId());
  UseMap<std::string>(text);
  UseMap<double>(text);
  std::vector<std::string> texts;
  bool flag = false;
  app.add_option(text, text);
  app.add_option(text, texts);
  app.add_flag(text, flag);
  text = Concat(Join(texts, text), std::string_view(), text.c_str(), size_t{1}, 1, int64_t{1});
}

}  // namespace decentd::precompiled
#endif
