// The way of one event to its reply: skipped, overruled, or judged in a round, and then logged.
#pragma once

#include <mutex>
#include <string>
#include <string_view>

#include "node/questions/client/client.h"
#include "tools/decentctl/hook/event.h"
#include "tools/decentctl/hook/hook.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/hook/project.h"

namespace decentd::hook {

Ruling Unchecked(std::string_view cause);

// After a timeout, one thread calls Conclude while another one is still in Decide.
class Review {
 public:
  Review(const Context& context, const HookOptions& options)
      : context_(context), options_(WithAbsolutePaths(options)) {}

  // Changes the working directory of the process.
  Ruling Decide(const std::string& text);
  // The last step of Decide, for a call that needs a round.
  Ruling AskJudges(Client& client, const MemberList& judges, CallContext call, absl::Time deadline);
  // Logs the ruling. Returns the text for standard output.
  std::string Conclude(Ruling ruling);

 private:
  bool Skips(const Event& event, const Project& project, Masker& masker) const;
  Ruling Judge(const Event& event, const std::string& project, Masker& masker);
  Ruling AskCouncil(CallContext call);

  const Context& context_;
  const HookOptions options_;
  const Journal journal_;

  std::mutex mutex_;  // guards the members below
  Abilities abilities_;
  JudgedCall logged_;
  size_t last_edit_ = 0;  // the latest unread one that the judges receive
  bool is_logged_ = true;
};

}  // namespace decentd::hook
