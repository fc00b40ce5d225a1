#include "node/proof/notice_form.h"

#include "crypto/ed25519_signer.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kNoticeDomain = "notice";

}  // namespace

std::optional<NoticeForm> NoticeForm::Parse(std::string_view bytes) {
  if (bytes.size() < Ed25519Key::kSignatureSize) return std::nullopt;
  const std::string_view body = bytes.substr(0, bytes.size() - Ed25519Key::kSignatureSize);
  std::string_view rest = body;
  const std::string_view kind = TakeLine(rest);
  const std::optional<PublicKey> author = PublicKey::FromHex(TakeLine(rest));
  const std::optional<Digest> cluster_id = Digest::FromHex(TakeLine(rest));
  uint64_t sequence = 0;
  if (!author || !cluster_id || !ParseNumber(TakeLine(rest), sequence)) return std::nullopt;
  return NoticeForm{kind, *author, *cluster_id, sequence, rest, body, bytes.substr(body.size())};
}

std::string NoticeForm::Sign(const Signer& signer, std::string_view kind, const Digest& cluster_id,
                             uint64_t sequence, std::string_view payload) {
  const std::string body = Concat(kind, "\n", signer.public_key().Hex(), "\n", cluster_id.Hex(),
                                  "\n", sequence, "\n", payload);
  return body + signer.Sign(kNoticeDomain, cluster_id, body);
}

bool NoticeForm::Verify() const {
  return Ed25519Scheme().Verify(author, kNoticeDomain, cluster_id, body, signature);
}

}  // namespace decentd
