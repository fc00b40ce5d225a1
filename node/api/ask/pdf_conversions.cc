#include "node/api/ask/pdf_conversions.h"

#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "crypto/digest.h"
#include "node/api/json_request.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

// After this time, a request with further PDFs queues again behind the other requests.
constexpr std::chrono::seconds kConversionTurn{5};

struct NeedsConverter {};

ApiError StoppingError() {
  return ServerError(503, "node_stopping", "this node stops; no question was asked");
}

}  // namespace

struct PdfConversions::Job {
  std::shared_ptr<HttpExchange> exchange;
  Task task;
  // The cache can lose a text between two attempts.
  std::map<RoundId, std::shared_ptr<const absl::StatusOr<Document>>> read{};
  RoundsOfRequest rounds{};
};

void PdfConversions::Run(std::shared_ptr<HttpExchange> exchange, Task task) {
  Attempt(std::make_shared<Job>(Job{std::move(exchange), std::move(task)}), /*may_convert=*/false);
}

void PdfConversions::Stop() {
  stops_ = true;
  converters_.Stop();
}

void PdfConversions::Attempt(const std::shared_ptr<Job>& job, bool may_convert) {
  using Clock = std::chrono::steady_clock;
  std::optional<Clock::time_point> end_of_turn;
  size_t text_bytes = 0;
  const auto before_slow_step = [&] {
    if (!may_convert || (end_of_turn && Clock::now() > *end_of_turn)) throw NeedsConverter();
    if (!end_of_turn) end_of_turn = Clock::now() + kConversionTurn;
    if (stops_) throw Refused{StoppingError()};
  };
  const auto read_pdf = [&](std::string bytes) {
    const RoundId key{Sha256(bytes)};
    auto& pdf = job->read[key];
    if (!pdf) pdf = cache_.Find(key);
    if (!pdf) {
      before_slow_step();
      pdf = Convert(*job, key, std::move(bytes));
    }
    // Small files can expand to much text.
    text_bytes += pdf->ok() ? (*pdf)->content.size() : 0;
    if (text_bytes > limits::kMaxQueryBytes) {
      throw Refused{{.message = Concat(kPromptTooLong, "the files have more than ",
                                       limits::kMaxQueryBytes, " bytes of text"),
                     .code = "context_length_exceeded"}};
    }
    return *pdf;
  };
  try {
    job->task({read_pdf, before_slow_step, job->rounds});
  } catch (const NeedsConverter&) {
    const bool queued = converters_.Run([this, job] {
      if (!job->exchange->gone()) Attempt(job, /*may_convert=*/true);
    });
    if (queued) return;
    job->task({[](const std::string&) -> absl::StatusOr<Document> { throw Refused{TooManyWait()}; },
               [] { throw Refused{TooManyWait()}; }, job->rounds});
  }
}

std::shared_ptr<const absl::StatusOr<Document>> PdfConversions::Convert(const Job& job,
                                                                        const RoundId& key,
                                                                        std::string bytes) {
  absl::StatusOr<Document> pdf =
      ConvertDocument(std::move(bytes), [&] { return stops_ || job.exchange->gone(); });
  if (absl::IsCancelled(pdf.status())) throw Refused{StoppingError()};
  if (!DependsOnlyOnFile(pdf)) {
    return std::make_shared<const absl::StatusOr<Document>>(std::move(pdf));
  }
  const size_t size = pdf.ok() ? pdf->content.size() : 0;
  return cache_.Add(key, std::move(pdf), size);
}

}  // namespace decentd
