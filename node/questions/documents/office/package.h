// An Office file is a ZIP archive of XML parts that refer to each other (ECMA-376, part 2). Parts
// are read as streams, because the tree of a large sheet needs ten times the memory of its text.
#pragma once

#include <cstddef>
#include <cstdio>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/questions/documents/document.h"

struct zip;

namespace decentd::office {

// All readers of this folder throw it, and the functions of office.h return its status.
struct Unreadable {
  absl::Status status;
};
[[noreturn]] void ThrowDamaged(std::string_view cause);
void CheckLimit(size_t count, size_t limit, std::string_view unit);

// Producers choose their own prefixes, so "w:p" has the name "p", and its attribute "w:id" is
// ":id".
struct Element {
  std::string name{}, text{};
  std::vector<std::pair<std::string, std::string>> attributes{};
  std::vector<Element> children{};

  explicit operator bool() const { return !name.empty(); }
  // An absent child or attribute is empty.
  const Element& operator[](std::string_view child) const;
  const std::string& Get(std::string_view attribute) const;
  size_t Number(std::string_view attribute, size_t otherwise = 0) const;
  bool Flag(std::string_view attribute, bool otherwise = false) const;
};

struct Link {
  std::string kind{}, part{};  // the kind is the last word of the type, such as "slide"
  std::string address{};       // of a hyperlink, which has no part
};
using Links = std::map<std::string, Link>;                          // by id
std::string PartOfKind(const Links& links, std::string_view kind);  // or empty

struct NewPart {
  const char* name;
  std::string_view content;
  FILE* file = nullptr;  // in place of `content`; flushed, and at its beginning
};
// An archive with these parts. Empty if the memory is exhausted.
std::string Packed(std::initializer_list<NewPart> parts);

class Package {
 public:
  // `bytes` outlive this object.
  Package(std::string_view bytes, std::function<bool()> cancelled);

  bool Has(const std::string& part) const { return positions_.contains(part); }
  // Of the links to other files, only hyperlinks count. The empty name stands for the package.
  Links LinksOf(const std::string& part);
  // Visits each outermost element with one of these names. The empty name of a part has no
  // elements. Returns the root without its children.
  Element Read(const std::string& part, std::initializer_list<std::string_view> names,
               const std::function<void(const Element&)>& visit);

  // Only the first warning with this text counts, so `place` is its first place.
  void Warn(const char* code, const std::string& text, std::string_view place = "");
  std::vector<DocumentWarning> warnings() const;
  // Warns that the text omits such hidden `parts`, for example "rows".
  void LeaveOut(std::string_view parts, std::string_view place);
  bool has_left_out() const { return has_left_out_; }

 private:
  std::unique_ptr<zip, void (*)(zip*)> archive_;
  std::function<bool()> cancelled_;
  std::map<std::string, size_t> positions_;  // by the part's name in lower case
  size_t unpacked_ = 0;
  std::map<std::string, DocumentWarning> warnings_;
  bool has_left_out_ = false;
};

}  // namespace decentd::office
