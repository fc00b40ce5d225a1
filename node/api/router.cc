#include "node/api/router.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace decentd {
namespace {

bool Fits(std::string_view pattern, std::string_view path, std::string* argument) {
  while (true) {
    if (pattern.starts_with('{')) {
      const bool rest = pattern.ends_with("*}");
      const size_t length = rest ? path.size() : std::min(path.find('/'), path.size());
      if (length == 0) return false;
      argument->assign(path.substr(0, length));
      pattern.remove_prefix(pattern.find('}') + 1);
      path.remove_prefix(length);
    }
    if (pattern.empty() || path.empty()) return pattern.empty() && path.empty();
    if (pattern.front() != path.front()) return false;
    pattern.remove_prefix(1);
    path.remove_prefix(1);
  }
}

// A path with a route of its own is no argument of another route, as in OpenAPI.
bool Serves(const Route& route, const std::vector<Route>& all, std::string_view path,
            std::string* argument) {
  return Fits(route.pattern, path, argument) &&
         (route.pattern == path || std::ranges::find(all, path, &Route::pattern) == all.end());
}

}  // namespace

const Route* Router::Find(std::string_view method, std::string_view path, bool from_operator,
                          std::string* argument) const {
  for (const Route& route : routes_) {
    if (!from_operator && route.access == Access::kOperator) continue;
    if (route.method == method && Serves(route, routes_, path, argument)) return &route;
  }
  return nullptr;
}

std::string Router::Allowed(std::string_view path, bool from_operator) const {
  std::string allowed, ignored;
  for (const Route& route : routes_) {
    if (!from_operator && route.access == Access::kOperator) continue;
    if (!Serves(route, routes_, path, &ignored)) continue;
    absl::StrAppend(&allowed, allowed.empty() ? "" : ", ", route.method,
                    route.method == "GET" ? ", HEAD" : "");
  }
  return allowed;
}

}  // namespace decentd
