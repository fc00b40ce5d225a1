// One node with its store in memory, and without models.
#pragma once

#include <gtest/gtest.h>
#include <spdlog/sinks/null_sink.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/ed25519_signer.h"
#include "node/daemon/seats.h"
#include "storage/mem_store.h"
#include "tests/config/temporary_folder.h"

namespace decentd {

class NoModels final : public Models {
 public:
  void Answer(AnswerRequest, AnswerDone) override {}
  void Judge(JudgeRequest, JudgeDone) override {}
  void PrepareJudge(JudgeRequest) override {}
  void Cancel(const RoundId&) override {}
};

class SeatsFixture : public ::testing::Test {
 protected:
  void SetUp() override {
    config_.roster = folder_ / "roster.yaml";
    auto server = PeerServer::Start({"127.0.0.1:0", *MakeTlsIdentity(*identity_), logger_});
    ASSERT_TRUE(server.ok()) << server.status();
    server_ = *std::move(server);
    environment_.emplace(SeatEnvironment{config_, *identity_, *MakeTlsIdentity(*identity_), 1,
                                         "test", *server_, store_, models_, metrics_, logger_,
                                         nullptr, nullptr});
  }
  void TearDown() override { seats_.reset(); }

  Roster MakeRoster(uint32_t epoch, const std::string& address = "127.0.0.1:1",
                    uint64_t longest_lifetime_ms = 3'600'000) const {
    RosterNode node;
    node.name = "alice";
    node.key = identity_->public_key();
    node.addresses = {address};
    RosterParameters parameters = NewRosterParameters();
    parameters.longest_lifetime_ms = longest_lifetime_ms;
    return Roster(epoch, {node}, parameters);
  }
  absl::Status Open(const Roster& configured) {
    seats_.reset();
    auto opened = Seats::Open(*environment_, configured);
    if (!opened.ok()) return opened.status();
    seats_ = *std::move(opened);
    return absl::OkStatus();
  }
  std::vector<std::string> States() {
    std::vector<std::string> states;
    const std::vector<SeatRecord> records = *seat_table::Read(store_);
    for (const SeatRecord& record : records) {
      states.push_back(std::to_string(record.roster.epoch()) + " " +
                       std::string(SeatStateName(record.state)));
    }
    return states;
  }

  const std::unique_ptr<Ed25519Identity> identity_ = NewEd25519Signer();
  const std::shared_ptr<spdlog::logger> logger_ =
      std::make_shared<spdlog::logger>("", std::make_shared<spdlog::sinks::null_sink_mt>());
  TemporaryFolder folder_;
  NodeConfig config_;
  MemStore store_;
  NoModels models_;
  Metrics metrics_;
  std::unique_ptr<PeerServer> server_;
  std::optional<SeatEnvironment> environment_;
  std::unique_ptr<Seats> seats_;
};

}  // namespace decentd
