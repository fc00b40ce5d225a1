// Keeps pdftotext, which can run for a minute, away from the workers that all clients share. The
// same holds for a request that reads many stored rounds.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "node/api/ask/earlier_answers.h"
#include "node/api/ask/round_cache.h"
#include "node/api/workers.h"
#include "node/base/http/http.h"
#include "node/questions/documents/document.h"

namespace decentd {

// The means of one attempt to read a request. Both functions can abort the attempt.
struct RequestAttempt {
  PdfReader read_pdf;
  std::function<void()> before_slow_step;
  RoundsOfRequest& rounds;  // of all attempts
};

// Thread-safe.
class PdfConversions {
 public:
  // Must have no effect before it has read its last PDF and round, and must catch Refused.
  using Task = std::function<void(const RequestAttempt& attempt)>;

  // Runs the task on the calling thread. Clients repeat their files in each turn, so most texts are
  // cached. At a new PDF, the task is aborted, and begins again on a thread of this class.
  void Run(std::shared_ptr<HttpExchange> exchange, Task task);

  // Kills the conversions, and waits for their tasks.
  void Stop();

 private:
  struct Job;
  void Attempt(const std::shared_ptr<Job>& job, bool may_convert);
  std::shared_ptr<const absl::StatusOr<Document>> Convert(const Job& job, const RoundId& key,
                                                          std::string bytes);

  RoundCache<absl::StatusOr<Document>> cache_;  // by the digest of the file
  std::atomic<bool> stops_ = false;
  Workers converters_;
};

}  // namespace decentd
