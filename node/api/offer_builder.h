// Collects the tools of a request in any format. The methods throw Refused. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/api/json_request.h"
#include "node/core/message.h"

namespace decentd {

struct ToolChoice {
  ToolUse use = ToolUse::kAuto;
  std::set<std::string> only{};  // empty: all tools
  bool one_call = false;
};

class OfferBuilder {
 public:
  // Sets the tool's schema, if it is present, and `strict`. `source`: the place of the tool.
  void ReadSchema(const Param& source, const Param& schema, const Param& strict, Tool& tool) const;

  // `replaces`: an earlier tool with this name is no error.
  void Add(const Param& source, Tool tool, bool replaces = false);

  // For a tool that no member can call, such as one that a provider runs.
  void Ignore(const Param& source);
  bool empty() const { return places_.empty() && ignored_.empty(); }

  // Applies the choice, and the lists of the body's ToolPolicy.
  ToolOffer Finish(const Param& body, const ToolChoice& choice);

 private:
  ToolOffer offer_;
  std::map<std::string, size_t> places_;  // in offer_.tools
  std::vector<Param> ignored_;
};

}  // namespace decentd
