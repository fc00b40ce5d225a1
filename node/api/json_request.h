// Reads the JSON of a request, and remembers which values the reader has used. All other values
// are reported to the client, so a field cannot get lost silently. Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/api/error_reply.h"
#include "node/questions/report/json.h"

namespace decentd {

// Thrown by readers at the first problem.
struct Refused {
  ApiError error;
};

class JsonRequest;

// A value of a request, or the place of an absent one. Null counts as absent, because clients send
// both. Valid as long as its request.
class Param {
 public:
  explicit operator bool() const { return value_ != nullptr; }

  // Absent unless this value is an object with the member. `name` must outlive the result.
  Param operator[](const char* name) const;
  Param Or(const Param& other) const { return *this || !other ? *this : other; }

  // The value or null. Only Use marks it as used, with all that it contains.
  const Json& Peek() const;
  const Json& Use() const;
  // Reports the value as ignored, although the reader has looked into it.
  void Ignore() const;

  // Empty for an absent value. Another type than a string is ignored.
  const std::string& Text() const;
  // `otherwise` for an absent value. Another type than a boolean is ignored.
  bool Flag(bool otherwise = false) const;

  // These methods accept an absent value, and throw Refused for another type or range.
  const std::string& String() const;
  bool Bool(bool otherwise = false) const;
  std::optional<double> Number(double max) const;  // at least 0
  std::vector<Param> Items() const;
  // Also accepts one value without a list around it.
  std::vector<std::string> Strings() const;

  // These methods also throw for an absent value.
  const std::string& Name() const;  // a string that is not empty
  void ExpectObject() const;

  // "messages[2].content". Searches the request.
  std::string Path() const;
  // Throws Refused. `problem` follows the path: "must be a list".
  [[noreturn]] void Refuse(std::string_view problem, const char* code = "invalid_value") const;
  // `advice` follows "is not supported; ".
  [[noreturn]] void Unsupported(std::string_view advice) const;
  // As Refuse, but the request continues.
  void Warn(std::string_view problem, const char* code) const;

 private:
  friend class JsonRequest;
  Param(JsonRequest* request, const Json* value, const Json* place, const char* name)
      : request_(request), value_(value), place_(place), name_(name) {}

  JsonRequest* request_;
  const Json* value_;
  const Json* place_;  // the value, or its parent if `name_` is set
  const char* name_;
};

class JsonRequest {
 public:
  explicit JsonRequest(Json json) : json_(std::move(json)) {}
  JsonRequest(const JsonRequest&) = delete;
  JsonRequest& operator=(const JsonRequest&) = delete;

  // Throws Refused unless the text is a JSON object within the limits of requests.
  static JsonRequest Read(std::string_view text);

  Param root() { return {this, &json_, &json_, nullptr}; }

  // The first 64 kinds of unused values: "top_k", "messages[].name", "tools[web_search]".
  std::vector<std::string> Ignored() const;
  // The first 16 of Param::Warn, in the form of `decent.warnings`.
  const Json& warnings() const { return warnings_; }

 private:
  friend class Param;
  enum class Used : uint8_t { kInParts, kWhole };

  void AddIgnored(const Json& value, const std::string& path,
                  std::vector<std::string>& ignored) const;

  const Json json_;
  std::unordered_map<const Json*, Used> used_;
  Json warnings_ = Json::array();
};

}  // namespace decentd
