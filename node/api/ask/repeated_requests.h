// Finds the inquiry of a request that a client sends again. Clients and proxies that time out repeat
// their request, and a new round would cost the whole council again.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "crypto/digest.h"
#include "crypto/signer.h"
#include "node/api/error_reply.h"
#include "node/base/http/http.h"
#include "node/core/ids.h"

namespace decentd {

// Identifies a request of a client, without keeping its body.
struct RequestKey {
  RequestKey(const PublicKey& client, const HttpRequest& request);

  Digest digest;
  bool marked;  // as a repetition, by its headers
};

// Called once, on any thread. `error`: the node has not accepted the question.
using Submitted = std::function<void(const RoundId& round, const std::optional<ApiError>& error)>;

// The rounds of one inquiry. Each request has its own Inquiry, which takes the same steps after the
// same proofs. The first request that reaches a step submits it for all. Thread-safe.
class SharedRounds {
 public:
  // `done` receives the round of the step. True: the caller must submit it, and then call Settle.
  bool Claim(size_t step, Submitted done);
  // After an error, the step can be claimed again.
  void Settle(const RoundId& round, const std::optional<ApiError>& error);

  // After Cancel, the inquiry takes no further step. Both functions return the round that the
  // caller must then cancel, so a step that is sent at the same moment cannot escape.
  struct Sent {
    Digest cluster_id;
    RoundId round;
  };
  std::optional<Sent> OnSent(const Sent& sent);
  std::optional<Sent> Cancel();
  bool cancelled();
  // Adds a request that waits for the result. False if the inquiry is cancelled.
  bool AddWaiting(const std::shared_ptr<HttpExchange>& exchange);
  // Whether the client of such a request is still there.
  bool IsAwaited();
  std::optional<Sent> last();
  // As Cancel, unless the client of such a request is still there. A client can repeat its request
  // before the node notices the end of the first one.
  std::optional<Sent> CancelIfUnwanted();

  // The round that was still open when a request received its failure.
  void SetBlocked(const RoundId& round);
  std::optional<RoundId> blocked();

 private:
  bool HasClient() const;  // requires mutex_

  std::mutex mutex_;
  std::vector<RoundId> accepted_;
  std::optional<Sent> last_;
  std::optional<RoundId> blocked_;
  bool cancelled_ = false;
  std::vector<Submitted> waiting_;  // for the next step
  std::vector<std::weak_ptr<HttpExchange>> exchanges_;
};

// Thread-safe. Remembers a bounded number of requests for 30 minutes.
class RepeatedRequests {
 public:
  using Clock = std::chrono::steady_clock;
  enum class End : uint8_t {
    kReplied,
    kLost,    // the client has no result, and can ask again for it
    kFailed,  // a repeated request begins another inquiry
  };

  explicit RepeatedRequests(std::function<Clock::time_point()> now = &Clock::now);

  // The rounds of an equal request of this client, or new ones. Two requests are different
  // questions if the client receives both replies, unless its headers mark a repetition: a proxy
  // may have dropped the reply. `waiting`: null if the reply does not wait for a round.
  std::shared_ptr<SharedRounds> Join(const RequestKey& key,
                                     const std::shared_ptr<HttpExchange>& waiting);
  void Leave(const RequestKey& key, const std::shared_ptr<SharedRounds>& rounds,
             const HttpExchange& waiting, End end);

  // Notes that a client has closed the stream of these rounds. TakeAbandoned returns them once,
  // five seconds after the last such call, because a client that has lost its connection returns.
  void Abandon(const std::shared_ptr<SharedRounds>& rounds);
  std::vector<std::shared_ptr<SharedRounds>> TakeAbandoned();

 private:
  struct Entry {
    std::shared_ptr<SharedRounds> rounds;
    Clock::time_point started;
    std::weak_ptr<HttpExchange> waiting{};  // the last request that joined
    bool replied = false;
  };

  const std::function<Clock::time_point()> now_;
  std::mutex mutex_;
  std::multimap<Digest, Entry> entries_;  // equal keys in the order of their start
  std::map<std::shared_ptr<SharedRounds>, Clock::time_point> abandoned_;
};

}  // namespace decentd
