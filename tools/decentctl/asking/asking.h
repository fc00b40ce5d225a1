// The state that the steps of one question on a terminal share. `ask`, `check`, `judge` and `chat`
// use them in this order:
//
//   ChooseMembers -> open a conversation -> Follow, PrepareCheck or PrepareRevision -> AskTurn ->
//   print
//
// Errors of these steps go to the context.
#pragma once

#include "absl/time/time.h"
#include "node/questions/client/client.h"
#include "tools/decentctl/asking/display.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// One question's council and terminal. Invariant: `client` asks the nodes of `setup`.
struct Asking {
  const Context& context;
  Display display;
  OnlineSetup& setup;
  Client& client;
  LastConversation last;
  absl::Time deadline;
  bool only_estimates = false;  // no text is sent, so no step needs a consent or changes a file
};

}  // namespace decentd
