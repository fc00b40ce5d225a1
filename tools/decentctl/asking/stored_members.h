// A list of members with their models, as the files of conversations store it.
#pragma once

#include "node/core/bytes.h"
#include "node/questions/asking/choice.h"

namespace decentd {

inline void WriteStoredChoice(const MemberList& members, ByteWriter& out) {
  out.U16(static_cast<uint16_t>(members.size()));
  for (const WantedMember& member : members) {
    out.String(member.name);
    out.String(member.model.value());
  }
}

inline MemberList ReadStoredChoice(ByteReader& in) {
  MemberList members(in.U16());
  for (WantedMember& member : members) {
    member.name = in.String();
    member.model = in.String();
  }
  return members;
}

}  // namespace decentd
