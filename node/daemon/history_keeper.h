// Runs the Historian on its own thread, so that neither a round nor a link waits for it.
#pragma once

#include <spdlog/logger.h>

#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/statusor.h"
#include "node/proof/history/stock.h"
#include "node/runtime/historian.h"

namespace decentd {

class Seats;

// Thread-safe.
class HistoryKeeper {
 public:
  // The arguments outlive the keeper. If the log cannot be opened, the node runs without it, and
  // each step tries again.
  HistoryKeeper(Store& store, const Ed25519Identity& self, history::StatedRetention retention,
                std::shared_ptr<spdlog::logger> logger)
      : store_(store), self_(self), retention_(retention), logger_(std::move(logger)) {}

  // The thread must end before the seats.
  std::jthread Start(const Seats& seats);

  // For the threads of the links. Returns false if the sender should have rejected the bytes.
  bool Receive(const Roster& roster, std::string bytes);
  void OnLink(const Roster& roster, NodeIndex peer);

  absl::StatusOr<std::string> Serve(const std::string& what, const std::string& query);
  absl::StatusOr<std::string> Standing(const Roster& roster);  // the JSON of GET /v1/history

 private:
  using Member = std::pair<Digest, NodeIndex>;  // with its cluster_id
  struct Inbox {
    std::map<Member, history::Bulletin> bulletins;  // the newest one of each author
    std::set<Member> links;
    bool wake = false;
    bool audited = false;  // an auditor may wait for cosignatures
  };

  void Run(const Seats& seats, const std::stop_token& stop);
  void AwaitLinks(const Seats& seats, const std::stop_token& stop);
  absl::Status Step(const Seats& seats);
  absl::Status OpenOnce();  // REQUIRES: mutex_

  Store& store_;
  const Ed25519Identity& self_;
  const history::StatedRetention retention_;
  const std::shared_ptr<spdlog::logger> logger_;

  std::mutex mutex_;  // held during writes to the disk
  absl::StatusOr<Historian> historian_;
  std::set<PublicKey> reported_;  // owners of rewritten logs

  std::mutex inbox_mutex_;
  std::condition_variable_any woken_;
  Inbox inbox_;
};

}  // namespace decentd
