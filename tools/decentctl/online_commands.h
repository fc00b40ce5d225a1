// The command groups that use nodes, proofs or databases. Each function adds its commands to `app`.
#pragma once

#include "CLI/CLI.hpp"
#include "tools/decentctl/base/context.h"

namespace decentd {

void AddAskCommands(CLI::App& app, Context& context);       // ask, judge, and the next one
void AddChatCommand(CLI::App& app, Context& context);       // chat
void AddEvaluateCommand(CLI::App& app, Context& context);   // evaluate
void AddBatchCommand(CLI::App& app, Context& context);      // batch
void AddReviewCommand(CLI::App& app, Context& context);     // review
void AddMcpCommand(CLI::App& app, Context& context);        // mcp
void AddRoundsCommands(CLI::App& app, Context& context);    // rounds ls, show, export; explain
void AddProofCommands(CLI::App& app, Context& context);     // verify, replay
void AddNodeCommands(CLI::App& app, Context& context);      // status, peers
void AddMembersCommand(CLI::App& app, Context& context);    // members
void AddUsageCommand(CLI::App& app, Context& context);      // usage
void AddAuditCommand(CLI::App& app, Context& context);      // audit
void AddEvidenceCommands(CLI::App& app, Context& context);  // evidence ls, export, verify
void AddOperatorCommands(CLI::App& app, Context& context);  // backup, log-level
void AddAccessCommands(CLI::App& app, Context& context);    // access add, ls, set, rm
void AddDatabaseCommands(CLI::App& app, Context& context);  // db check, repair, compact
void AddDoctorCommand(CLI::App& app, Context& context);     // doctor
void AddDrillCommand(CLI::App& app, Context& context);      // drill

// roster adopt, retire, status. REQUIRES: AddRosterCommands was called.
void AddRosterChangeCommands(CLI::App& app, Context& context);

}  // namespace decentd
