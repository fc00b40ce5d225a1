#include "node/llm/backends/http/likelihood.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

// Servers write the logarithm of 0 as null or as the lowest number that they have.
constexpr double kLowest = -100;

double LogProbability(const Json& token) {
  const auto value = token.find("logprob");
  if (value == token.end() || !value->is_number()) return kLowest;
  return std::clamp(value->get<double>(), kLowest, 0.0);
}

// A token may end inside a character, so the text is compared by its bytes. The last token has no
// bytes: it is the end.
std::optional<std::vector<double>> OfReply(std::string_view text, const Json& reply) {
  const Json* tokens = nullptr;
  if (const Json::json_pointer path("/choices/0/logprobs/content"); reply.contains(path)) {
    tokens = &reply[path];
  }
  if (tokens == nullptr || !tokens->is_array()) return std::nullopt;
  std::string said;
  std::vector<double> values;
  for (const Json& token : *tokens) {
    if (!token.is_object()) return std::nullopt;
    if (const auto bytes = token.find("bytes"); bytes != token.end() && bytes->is_array()) {
      for (const Json& byte : *bytes) {
        if (byte.is_number_unsigned()) said += static_cast<char>(byte.get<uint8_t>());
      }
    }
    values.push_back(LogProbability(token));
  }
  if (said != text) return std::nullopt;
  return values;
}

// The ASCII characters of `text` without white space. Decoded one by one, tokens lose leading
// spaces, and parts of other characters become replacement characters.
std::string Skeleton(std::string_view text) {
  std::string skeleton;
  std::copy_if(text.begin(), text.end(), std::back_inserter(skeleton),
               [](char c) { return c > ' ' && c < 0x7F; });
  return skeleton;
}

// The prompt stops before the end of the answer, and the server generates one more token. This is
// the end, or its probability limits that of the end.
std::optional<double> EndAfterPrompt(const Json& reply) {
  const Json::json_pointer choice("/choices/0"), token("/logprobs/content/0");
  if (!reply.contains(choice) || !reply[choice].contains(token)) return std::nullopt;
  const double generated = LogProbability(reply[choice][token]);
  if (reply[choice].value("finish_reason", Json()) == "stop") return generated;
  return std::max(std::log1p(-std::exp(generated)), kLowest);
}

// Removes the token's whole characters, and the text after them, from the end of `start`. False if
// `start` lacks them. A part of a character is decoded as a replacement character or as no text.
bool RemoveToken(std::string_view token, std::string_view& start) {
  if (start.empty()) return token.empty();
  while (!token.empty()) {
    const std::string_view last = token.substr(Utf8Prefix(token, token.size() - 1).size());
    token.remove_suffix(last.size());
    if (IsBlank(last) || last == "\uFFFD") continue;
    const size_t at = start.rfind(last);
    if (at == std::string_view::npos) return false;
    start = start.substr(0, at);
  }
  return true;
}

// The answer's tokens are the last ones of the prompt. The template's text before them is unknown.
std::optional<std::vector<double>> OfPrompt(std::string_view text, const Json& reply) {
  const auto tokens = reply.find("prompt_logprobs");
  if (tokens == reply.end() || !tokens->is_array()) return std::nullopt;
  const std::string whole = Skeleton(text);
  // The text before the skeleton's first character.
  std::string_view start = Trim(whole.empty() ? text : text.substr(0, text.find(whole[0])));
  const bool starts_in_ascii = start.empty();
  size_t counted = 0;  // without the template's white space
  size_t missing = whole.size();
  std::vector<double> values;
  for (auto token = tokens->rbegin(); token != tokens->rend(); ++token) {
    if (!token->is_object() || token->size() != 1) break;  // the first token has no probability
    const Json& only = *token->begin();
    const auto decoded = only.is_object() ? only.find("decoded_token") : only.end();
    if (!only.is_object() || decoded == only.end() || !decoded->is_string()) return std::nullopt;
    const std::string& piece = decoded->get_ref<const std::string&>();
    const std::string part = Skeleton(piece);
    if (missing == 0 && (starts_in_ascii || !RemoveToken(piece, start))) break;
    if (part.size() > missing || whole.compare(missing - part.size(), part.size(), part) != 0) {
      return std::nullopt;
    }
    missing -= part.size();
    values.push_back(LogProbability(only));
    if (!IsBlank(piece) || (piece.empty() && counted + 1 == values.size())) counted = values.size();
  }
  values.resize(counted);
  const std::optional<double> end = EndAfterPrompt(reply);
  if (missing != 0 || !end.has_value()) return std::nullopt;
  std::reverse(values.begin(), values.end());
  values.push_back(*end);
  return values;
}

}  // namespace

Ordered LikelihoodRun::Request(Ordered chat) const {
  if (step_ == Step::kTokenize) {
    return {{"content", text_}, {"add_special", false}, {"parse_special", false}};
  }
  chat["temperature"] = 0;
  if (step_ == Step::kGrammar) {
    std::string grammar = "root ::=";
    for (const uint64_t token : tokens_) Append(grammar, " <[", token, "]>");
    chat["grammar"] = std::move(grammar);
    chat["logprobs"] = true;
    chat["top_logprobs"] = 1;
    chat["max_tokens"] = tokens_.size() + 1;  // one ends the reply
  } else {
    chat["messages"].push_back({{"role", "assistant"}, {"content", text_}});
    chat["add_generation_prompt"] = false;
    chat["continue_final_message"] = true;
    chat["prompt_logprobs"] = 0;  // beside the token itself, no alternatives
    chat["logprobs"] = true;
    chat["max_tokens"] = 1;
  }
  return chat;
}

std::optional<std::vector<double>> LikelihoodRun::Read(const Json& reply) {
  if (step_ == Step::kTokenize) {
    const auto tokens = reply.is_object() ? reply.find("tokens") : reply.end();
    if (reply.is_object() && tokens != reply.end() && tokens->is_array()) {
      for (const Json& token : *tokens) {
        if (token.is_number_unsigned()) tokens_.push_back(token.get<uint64_t>());
      }
    }
    step_ = tokens_.empty() ? Step::kPromptLogprobs : Step::kGrammar;
    return std::nullopt;
  }
  const bool grammar = step_ == Step::kGrammar;
  step_ = grammar ? Step::kPromptLogprobs : Step::kEnded;
  if (!reply.is_object()) return std::nullopt;
  return grammar ? OfReply(text_, reply) : OfPrompt(text_, reply);
}

}  // namespace decentd::llm
