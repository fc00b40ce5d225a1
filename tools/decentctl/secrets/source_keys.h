// Replaces the keys in source code with marks. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "tools/decentctl/secrets/literal_keys.h"

namespace decentd::review {

inline constexpr char kKeyMark[] = "[secret:";

class KnownKeys {
 public:
  void Add(const key_forms::Keys& keys);

  // Replaces each key, also where no name reveals it. Equal keys in the text get equal marks:
  // "[secret:1]". The lines stay, and so does all that a shell would run.
  std::string Masked(std::string_view text, std::string_view path = "") const;

 private:
  std::map<std::string, std::set<std::string, std::less<>>, std::less<>> by_beginning_;
};

}  // namespace decentd::review
