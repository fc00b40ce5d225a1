#include "node/proof/history/stock.h"

#include <iterator>

#include "node/base/text/text.h"
#include "node/core/bytes.h"

namespace decentd::history {
namespace {

constexpr std::string_view kStockLine = "— decentd/stock ";

std::string LineOfStock(const Stock& stock) {
  ByteWriter out;
  out.Raw(stock.origin.owner.View());
  out.U64(stock.origin.began_unix_ms);
  out.U32(stock.origin.database);
  out.U64(stock.size);
  out.U64(stock.skipped);
  out.String(stock.retention.Encode());
  for (const auto& [first, end] : stock.proved) {
    out.U64(first);
    out.U64(end);
  }
  return Concat(kStockLine, ToBase64(Concat(Sha256(out.bytes()).View(), out.bytes())));
}

}  // namespace

std::string StatedRetention::Encode() const {
  ByteWriter out;
  for (const uint64_t limit : {rounds, age_ms, bytes, leaves}) out.U64(limit);
  return out.bytes();
}

std::optional<StatedRetention> StatedRetention::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  const StatedRetention retention{in.U64(), in.U64(), in.U64(), in.U64()};
  return in.AtEnd() ? std::optional(retention) : std::nullopt;
}

bool Stock::HadProof(uint64_t leaf) const {
  const auto next = proved.upper_bound(leaf);
  return next != proved.begin() && leaf < std::prev(next)->second;
}

void Stock::AddProof(uint64_t leaf) {
  if (!proved.empty() && proved.rbegin()->second == leaf) {
    ++proved.rbegin()->second;
    return;
  }
  proved[leaf] = leaf + 1;
}

std::string SavedText(const Book& book, std::vector<Stock> stocks) {
  std::string text;
  for (const auto& entry : book.notes()) {
    std::string note = entry.second.Text();
    std::erase_if(stocks, [&](const Stock& stock) {
      if (stock.origin != entry.first.origin) return false;
      // Before the owner's signature, so that a cut file cannot lose only this line.
      note.insert(note.find("\n\n") + 2, LineOfStock(stock) + "\n");
      return true;
    });
    text += note;
  }
  return text;
}

bool AppendStocks(std::string_view saved_text, std::vector<Stock>& stocks) {
  for (std::string_view line : Split(saved_text, '\n')) {
    line = Trim(line);
    if (!line.starts_with(kStockLine)) continue;
    const std::string bytes = FromBase64(line.substr(kStockLine.size())).value_or("");
    ByteReader in(bytes);
    in.ReadDigest();
    const PublicKey owner = PublicKey::FromBytes(in.Raw(PublicKey::kSize)).value_or(PublicKey{});
    Stock stock{{owner, in.U64(), in.U32()}, in.U64(), in.U64()};
    stock.retention = StatedRetention::Decode(in.String()).value_or(StatedRetention{});
    while (in.ok() && !in.AtEnd()) stock.proved.insert({in.U64(), in.U64()});
    if (LineOfStock(stock) != line) return false;
    stocks.push_back(stock);
  }
  return true;
}

}  // namespace decentd::history
