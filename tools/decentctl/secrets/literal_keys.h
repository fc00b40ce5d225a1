// Finds the keys that are written out in code, settings and commands. The review and the hook both
// mask these. Pure.
//
// A mark in the place of code would hide a fault or an attack, so a key must also look like one.
#pragma once

#include <string_view>
#include <vector>

namespace decentd::key_forms {

// Parts of the text with at least kMinSecretBytes. They can overlap.
using Keys = std::vector<std::string_view>;

struct TextOrigin {
  std::string_view path{};      // of the text's file, if it has one
  bool is_excerpt = false;      // the text can lack the first line of a private key
  bool is_secret_file = false;  // a key needs neither that line nor a name
};

Keys LiteralKeys(std::string_view text, const TextOrigin& origin = {});

// Only private keys and tokens of known issuers, whose form needs no name and no judgement.
Keys CertainKeys(std::string_view text);

// Private keys, tokens of known issuers, and other keys in the alphabet of tokens. The
// ids of stored dismissals depend on exactly this set, so a new form belongs in named_secrets.cc.
Keys TokenKeys(std::string_view text, bool is_excerpt = false);

}  // namespace decentd::key_forms
