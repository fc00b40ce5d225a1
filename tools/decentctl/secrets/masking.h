// Replaces secrets with marks, before judges and nodes receive a text. Pure.
//
// A mark must not give an attack a place to hide, so it replaces no command. In a call, it also
// leaves words and the names of hosts, so secrets that look like those can remain visible.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace decentd::hook {

class Masker {
 public:
  // Without the key, nobody can test a guess against a mark.
  explicit Masker(std::string key) : key_(std::move(key)) {}

  // Finds secrets by their form or by the name before them. The text can have JSON's escapes.
  void Learn(std::string_view text);

  // Also learns from the text. Replaces each known secret with "[secret:1a2b3c4d]", also where
  // nothing else shows that it is one.
  std::string Masked(std::string_view text);

  // For a text that does not run, such as a tool's result. Also replaces each of its NamedSecrets,
  // and those of earlier results.
  std::string MaskedResult(std::string_view text);

  // Only the marks that Masked would write, by which judges recognise the text's secrets in a call.
  std::string MarksIn(std::string_view text) const;

  // The marks of the values in results that a masked call still shows, because they look like
  // names.
  std::string MarksShownBy(std::string_view call) const;

 private:
  // By their beginnings.
  using Secrets = std::unordered_map<std::string, std::set<std::string, std::less<>>>;

  void Remember(std::string_view secret);
  void RememberValue(std::string_view value);
  // Those of the known secrets in the value, or else its own.
  std::string MarksFor(std::string_view value) const;
  std::string MarkOf(std::string_view secret) const;
  std::string Without(const Secrets& secrets, std::string_view text, bool shows_hosts) const;
  std::string WithoutLiteralKeys(std::string_view text);
  std::string WithoutPasswords(std::string_view text) const;

  std::string key_;
  Secrets known_, only_in_results_;
  std::map<std::string, std::string> named_;  // the values in results, by their marks
};

}  // namespace decentd::hook
