#include "node/api/json_request.h"

#include <algorithm>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

constexpr JsonLimits kRequestLimits{.max_depth = limits::kMaxResponseFormatDepth + 2,
                                    .max_members = 1'000};
constexpr size_t kMaxIgnored = 64, kMaxIgnoredNameBytes = 64, kMaxRequestWarnings = 16;

// The steps from one value to another one inside it: ".messages[2]".
std::optional<std::string> StepsTo(const Json* goal, const Json& from) {
  if (goal == &from) return "";
  if (!from.is_structured()) return std::nullopt;
  for (const auto& member : from.items()) {
    if (const std::optional<std::string> rest = StepsTo(goal, member.value())) {
      return from.is_array() ? Concat("[", member.key(), "]", *rest)
                             : Concat(".", member.key(), *rest);
    }
  }
  return std::nullopt;
}

}  // namespace

Param Param::operator[](const char* name) const {
  if (value_ == nullptr) return *this;
  if (value_->is_object()) request_->used_.emplace(value_, JsonRequest::Used::kInParts);
  const auto found = value_->find(name);
  return {request_, found == value_->end() || found->is_null() ? nullptr : &*found, value_, name};
}

const Json& Param::Peek() const {
  static const Json absent;
  return value_ == nullptr ? absent : *value_;
}

const Json& Param::Use() const {
  if (value_ != nullptr) request_->used_[value_] = JsonRequest::Used::kWhole;
  return Peek();
}

void Param::Ignore() const { request_->used_.erase(value_); }

const std::string& Param::Text() const {
  static const std::string empty;
  return Peek().is_string() ? Use().get_ref<const std::string&>() : empty;
}

bool Param::Flag(bool otherwise) const {
  return Peek().is_boolean() ? Use().get<bool>() : otherwise;
}

const std::string& Param::String() const {
  if (*this && !Peek().is_string()) Refuse("must be a string");
  return Text();
}

const std::string& Param::Name() const {
  if (Text().empty()) Refuse("must be a string that is not empty");
  return Text();
}

bool Param::Bool(bool otherwise) const {
  if (!*this) return otherwise;
  if (!Peek().is_boolean()) Refuse("must be true or false");
  return Use().get<bool>();
}

std::optional<double> Param::Number(double max) const {
  if (!*this) return std::nullopt;
  const double number = Peek().is_number() ? Use().get<double>() : -1;
  if (number < 0 || number > max) Refuse(Concat("must be a number from 0 to ", max));
  return number;
}

std::vector<Param> Param::Items() const {
  if (!*this) return {};
  if (!Peek().is_array()) Refuse("must be a list");
  request_->used_.emplace(value_, JsonRequest::Used::kInParts);
  std::vector<Param> items;
  items.reserve(value_->size());
  for (const Json& item : *value_) items.push_back({request_, &item, &item, nullptr});
  return items;
}

std::vector<std::string> Param::Strings() const {
  if (!*this) return {};
  std::vector<std::string> strings;
  for (const Param& item : Peek().is_array() ? Items() : std::vector<Param>(1, *this)) {
    if (item.Text().empty()) Refuse("must be a string or a list of strings, none of them empty");
    strings.push_back(item.Text());
  }
  return strings;
}

void Param::ExpectObject() const {
  if (!Peek().is_object()) Refuse("must be an object");
}

std::string Param::Path() const {
  std::string path = StepsTo(place_, request_->json_).value_or("");
  if (name_ != nullptr) Append(path, ".", name_);
  return path.erase(0, 1);
}

void Param::Refuse(std::string_view problem, const char* code) const {
  const std::string path = Path();
  throw Refused{{.message = Concat("'", path, "' ", problem), .param = path, .code = code}};
}

void Param::Unsupported(std::string_view advice) const {
  Refuse(Concat("is not supported; ", advice), "unsupported_parameter");
}

void Param::Warn(std::string_view problem, const char* code) const {
  if (request_->warnings_.size() == kMaxRequestWarnings) return;
  const std::string path = Path();
  request_->warnings_.push_back({{"code", code},
                                 {"param", path},
                                 {"agents", Json::array()},
                                 {"message", Concat("'", path, "' ", problem)}});
}

JsonRequest JsonRequest::Read(std::string_view text) {
  Json json;
  if (const absl::Status status = ReadJson(text, json, kRequestLimits); !status.ok()) {
    throw Refused{{.message = Concat("the body is not valid JSON: ", status.message())}};
  }
  if (!json.is_object()) throw Refused{{.message = "the body must be a JSON object"}};
  return JsonRequest(std::move(json));
}

std::vector<std::string> JsonRequest::Ignored() const {
  std::vector<std::string> ignored;
  AddIgnored(json_, "", ignored);
  return ignored;
}

void JsonRequest::AddIgnored(const Json& value, const std::string& path,
                             std::vector<std::string>& ignored) const {
  for (const auto& member : value.items()) {
    if (ignored.size() == kMaxIgnored) return;
    const Json& inner = member.value();
    const auto found = used_.find(&inner);
    const bool unused = found == used_.end();
    if (inner.empty() || (!unused && found->second == Used::kWhole)) continue;
    std::string name = path;
    if (value.is_object()) {
      Append(name, path.empty() ? "" : ".", OneLine(member.key(), kMaxIgnoredNameBytes));
    } else {
      const auto type = inner.find("type");
      const bool typed = unused && type != inner.end() && type->is_string();
      Append(name, "[", typed ? OneLine(type->get<std::string>(), kMaxIgnoredNameBytes) : "", "]");
    }
    if (!unused) {
      AddIgnored(inner, name, ignored);
    } else if (std::ranges::find(ignored, name) == ignored.end()) {
      ignored.push_back(std::move(name));
    }
  }
}

}  // namespace decentd
