// Divides a change into the questions of its rounds. Pure.
//
//   files -> pieces (the changed functions) -> parts -> questions (filled up with context)
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "node/core/message.h"
#include "tools/decentctl/review/change.h"

namespace decentd::review {

// What the members read beside the changed lines.
enum class Extent : uint8_t { kFunctions, kFiles };

// Consecutive lines of a file, whose changed functions fit into one round. Mostly the whole file.
struct Piece {
  const ChangedFile* file = nullptr;
  size_t first = 0;                 // in the file's lines
  std::vector<size_t> distances{};  // of each line from a changed function, in lines
  size_t bytes = 0;                 // of the changed functions
  std::string id{};                 // equal for equal changed functions
};

// The material of one round.
using Part = std::vector<const Piece*>;
std::set<std::string> PathsOf(const Part& part);

class Division {
 public:
  // Each file is whole in the pieces, or is added to `skipped`. REQUIRES: MakeSendable has run, and
  // the change's files stay while the object lives.
  Division(Change& change, size_t part_bytes, std::string focus);

  const std::vector<Piece>& pieces() const { return pieces_; }
  std::vector<Part> Pack(const std::vector<const Piece*>& pieces) const;

  // The last message of the part's question. It does not depend on the commits' messages.
  std::string Material(const Part& part, Extent extent) const;
  std::vector<ChatMessage> Question(const Part& part, Extent extent) const;
  // Equal for questions that differ only in the commits' messages.
  std::string QuestionId(const Part& part, Extent extent) const;

 private:
  std::vector<Piece> PiecesOf(const ChangedFile& file) const;
  std::string Rules(const std::set<std::string>& paths) const;
  size_t RoomFor(const std::set<std::string>& paths) const;
  size_t BytesOf(const DiffLine& line) const;
  std::string Written(const Piece& piece, size_t reach) const;

  const Change& change_;
  const size_t part_bytes_, message_bytes_, context_line_bytes_;
  const std::string focus_;
  std::vector<Piece> pieces_;
};

}  // namespace decentd::review
