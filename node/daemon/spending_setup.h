// Connects node/spending with the node's settings and its clock, for the daemon and for decentctl.
#pragma once

#include <string>

#include "node/config/node_config.h"
#include "node/spending/spending.h"

namespace decentd {

// The ledger's default place, which a backup also uses.
std::string LedgerFolderIn(const std::string& data_directory);
// An absolute path.
std::string LedgerFolder(const NodeConfig& config);

spending::Spending::Options SpendingOptions(const NodeConfig& config);

}  // namespace decentd
