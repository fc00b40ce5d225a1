// Lets a member read a peer's finished rounds over their link (SPEC.md, "Recovery of rounds").
//
// The replicas name only their newest rounds, and a retired roster has no replica. The HTTP API is
// no substitute: it is often unreachable, and its keys would open all rounds to a newer member.
// A link proves the member's key, so a peer serves exactly the rosters that contain this key.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/core/ids.h"
#include "storage/store.h"

namespace decentd {

// Thread-safe.
class ArchiveExchange {
 public:
  static constexpr std::string_view kStart = "archive\n";  // of its notices
  static constexpr size_t kMaxListed = 1024;
  static constexpr size_t kPositionBytes = 8 + Digest::kSize;  // a time and a round
  static constexpr size_t kPartBytes = 128 << 10;
  // Returns false if the member cannot receive the notice.
  using Send = std::function<bool(const PublicKey& member, const std::string& notice)>;

  // Returns the reply to a request about a deletion (peer_deletions.h).
  using Handler =
      std::function<absl::StatusOr<std::string>(const PublicKey& member, std::string_view request)>;

  // The store of all seats outlives this object.
  explicit ArchiveExchange(Store& store);

  // Call it once, before List and Fetch. When the thread stops, their calls end with an error.
  std::jthread Start(Send send, Handler of_deletions = {});
  // Does not wait. Returns false for a malformed notice.
  bool Receive(const PublicKey& member, std::string_view notice);

  // Both wait for the peer, and do not verify its reply. UNAVAILABLE if they cannot send to it.
  // Positions as in round_cache.h, oldest first. Fewer than kMaxListed end the list.
  absl::StatusOr<std::vector<std::string>> List(const PublicKey& peer, const std::string& after);
  // NOT_FOUND if the peer does not serve the round. `unwanted` ends the wait with an error.
  absl::StatusOr<std::string> Fetch(const PublicKey& peer, const RoundId& round, size_t max_bytes,
                                    const std::stop_token& unwanted = {});
  // Waits for the reply of the peer's Handler.
  absl::StatusOr<std::string> AskAboutDeletion(const PublicKey& peer, std::string request) {
    return Call(peer, Type::kDeletion, std::move(request));
  }

 private:
  enum class Type : uint8_t { kList = 1, kPart = 2, kReply = 3, kError = 4, kDeletion = 5 };
  struct Message {
    Type type = Type::kError;
    uint64_t number = 0;  // a reply repeats that of its request
    std::string body{};

    std::string Encode() const;
  };
  // A proof whose parts a member is reading.
  struct OpenProof {
    RoundId round;
    std::string bytes;
    std::chrono::steady_clock::time_point last_read{};
  };

  absl::StatusOr<std::string> Call(const PublicKey& peer, Type type, std::string body,
                                   const std::stop_token& unwanted = {});
  void Serve(const std::stop_token& stop);
  absl::StatusOr<std::string> BodyOfReply(const PublicKey& member, const Message& request);
  Message ReplyTo(const PublicKey& member, const Message& request);
  absl::StatusOr<std::string> ReadPart(const PublicKey& member, std::string_view request);

  Store& store_;
  Send send_;
  Handler of_deletions_;
  std::stop_token stop_;
  std::map<PublicKey, OpenProof> open_;  // by member; only the serving thread uses it

  std::mutex mutex_;  // guards the fields below
  std::condition_variable_any changed_;
  std::map<PublicKey, Message> requests_;  // the latest one of each member
  std::map<std::pair<PublicKey, uint64_t>, std::optional<Message>> replies_;  // of waiting calls
  uint64_t next_number_;
};

}  // namespace decentd
