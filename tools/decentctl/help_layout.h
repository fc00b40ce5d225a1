// How the help of decentctl presents its commands and options.
#pragma once

#include <string_view>
#include <utility>

#include "node/base/help/help.h"

namespace decentd {

inline constexpr char kFirstSteps[] = R"(First steps:
  decentctl models  List the models that you can use
  decentctl up MODEL MODEL MODEL  Start a council on this machine
  decentctl chat  Talk with it
  decentctl ask "QUESTION"  Ask it one question
  decentctl ask -c "FOLLOW-UP"  Continue the last conversation
  decentctl ask -m MODEL "WHY?"  Ask only one of its models
  decentctl check  Let the council check that answer
  decentctl explain  Show why the last answer won
  decentctl review  Review your change in a Git repository
  decentctl batch -h  Learn how to label the rows of a table
  decentctl rounds --search WORDS  Find an old answer
  decentctl members --since 7d  Compare the models, with the week's cost
  decentctl evaluate --sample  Test the council with 20 questions
  decentctl doctor  Find problems
  decentctl down  Stop the council
  decentctl up  Start it again, also after a reboot

'decentctl help' lists all commands, 'decentctl help COMMAND' the options of one, and
'decentctl help exit-status' the exit statuses.
)";

inline constexpr std::string_view kAskingCommands = "ask,chat,check,judge,review,batch,evaluate";
inline constexpr help::Group kHelpGroups[] = {
    {"decentctl", "Commands",
     "chat ask check review batch up down models rounds explain members usage"},
    {"decentctl", "Setup commands", "status doctor keys completion help"},
    {"decentctl", "Agent commands", "mcp hook judge"},
    {"decentctl", "Test commands", "evaluate drill replay"},
    {"decentctl", "Proof commands", "verify audit evidence"},
    {"decentctl", "Shared council commands", "init card join roster client key"},
    {"decentctl", "Node commands", "access config peers backup db log-level"},
    {"roster", "Commands", "show status propose approve address"},
    {"roster", "File commands", "create add replace remove upgrade line from-line"},
    {"roster", "Switching commands", "adopt retire"},

    {"ask", "Options", "--continue --continue-from --model --file"},
    {"ask", "Input", "--stdin"},
    {"chat", "Options", "--continue --model --file --system"},
    {"check", "Options", "--answer-file --model --fail-on"},
    {"check", "Input", "--file --stdin --encoding"},
    {"batch", "Options", "--prompt --labels --out --model --estimate"},
    {"evaluate", "Options", "--sample --check --limit --html --model --estimate"},
    {"judge", "Input", "--file --stdin --encoding"},
    {"review", "Options", "--base --file --prompt"},
    {"review", "Input", "--staged --uncommitted --pre-push --exclude --context"},
    {"review", "Later runs", "--again --dismiss --undismiss"},
    {"evaluate", "Columns",
     "--question-column --answer-column --option-columns --context-columns --ignore-columns"},
    {"evaluate", "Grading",
     "--grade --grader --answer-notation --answer-lists --prose-arguments --instruction"},
    {kAskingCommands, "Input",
     "--system --image --prompt --labels --multiple --schema --sheet --header --no-quotes "
     "--skip-bad-rows --encoding --part-bytes"},
    {kAskingCommands, "Output",
     "--min-confidence --details --short --quiet --excel --save --id-file --no-history "
     "--print-sample"},
    {kAskingCommands, "Members and sampling",
     "--members --committee --judges-optional --max-tokens --temperature --top-p --seed "
     "--reasoning-effort"},
    {kAskingCommands, "Cost and time",
     "--estimate --max-cost-usd --max-total-tokens --timeout --detach --wait-for-all --no-wait "
     "--concurrency"},
    {"ask", "After Ctrl-C", "--replace --forget"},
    {"ask", "Tool calls", "--tools --guard --require-agreed --always-judged --prose-arguments"},
    {"batch,evaluate", "Continuing a run", "--state --retry-failed --offline"},
    {"access add,access set", "Limits",
     "--max-cost-usd-per-day --max-tokens-per-day --max-requests-per-minute --max-open-rounds "
     "--max-concurrent-requests --max-body-bytes"},
    {"init", "Card", "--roles --owner --family"},
    {"init", "Node", "--data --listen --http-listen --passphrase --passphrase-file"},
    {"drill", "Rounds", "--question --lie --rounds --timeout"},
    {"up,init,join,drill", "Advanced",
     "--upgrade --port-base --no-test --reuse-keys --only-cards --epoch --keep "
     "--make-default --bin"},
    {"", "Connection", "--dir --config --node --roster --api-key-file --tls-authority"},
};

// Words that users know from other programs, and the commands that an error suggests for them.
inline constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
    {"start serve restart", "up"},
    {"stop", "down"},
    {"run repl talk", "chat"},
    {"prompt", "ask"},
    {"history search logs ls list", "rounds ls"},
    {"cost", "members"},
    {"budget spending", "usage"},
    {"label", "batch"},
    {"login auth", "keys set"},
    {"ps", "status"},
    {"cancel", "rounds cancel"},
    {"version", "--version"},
    {"exit-status exit-codes", "help exit-status"},
};

}  // namespace decentd
