// Replaces the pictures that a text contains in base64, as notebooks, web pages and mails do. No
// model can see them, and each costs as much as a book. Pure.
#pragma once

#include <cstdint>

#include "node/questions/documents/document.h"

namespace decentd {

enum class LineNumbers : uint8_t {
  kMayChange,
  kKeep,  // empty lines replace those of a picture, because findings name lines
};

// Each picture becomes a note, and `file` gets the warning unread_content. All other bytes stay, so
// JSON remains valid. Changes only plain texts.
void LeaveOutEncodedPictures(Document& file, LineNumbers numbers = LineNumbers::kMayChange);

}  // namespace decentd
