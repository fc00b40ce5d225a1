#include "node/questions/documents/office/package.h"

#include <expat.h>
#include <unistd.h>
#include <zip.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "node/base/text/text.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxUnpackedBytes = 512 << 20;
constexpr size_t kMinPartBytes = 16 << 10;  // limits the number of reads too
constexpr size_t kMaxTreeBytes = 128 << 20, kMaxTagBytes = 4 << 20, kMaxXmlDepth = 200;
constexpr size_t kMaxLinks = 200'000;
constexpr size_t kBlockBytes = 128 << 10;

// Exceptions must not pass through expat, so its handlers only collect.
struct Collector {
  XML_Parser parser;
  std::initializer_list<std::string_view> names;
  Element root{};
  std::vector<Element> open{}, complete{};
  size_t depth = 0, tree_bytes = 0, bytes_without_event = 0;
  bool too_deep = false;

  static void Start(void* data, const char* name, const char** attributes) {
    auto& self = *static_cast<Collector*>(data);
    self.bytes_without_event = 0;
    self.too_deep |= ++self.depth > kMaxXmlDepth;
    if (self.too_deep) XML_StopParser(self.parser, XML_FALSE);
    if (const char* colon = std::strchr(name, ':')) name = colon + 1;
    const bool wanted = !self.open.empty() || std::ranges::count(self.names, name) > 0;
    if (!wanted && self.depth > 1) return;
    Element& element = wanted ? self.open.emplace_back() : self.root;
    element.name = name;
    self.tree_bytes += sizeof element + element.name.size();
    for (; *attributes != nullptr; attributes += 2) {
      const char* colon = std::strchr(attributes[0], ':');
      const auto& added =
          element.attributes.emplace_back(colon ? colon : attributes[0], attributes[1]);
      self.tree_bytes += sizeof added + added.first.size() + added.second.size();
    }
  }

  static void End(void* data, const char* /*name*/) {
    auto& self = *static_cast<Collector*>(data);
    --self.depth;
    if (self.open.empty()) return;
    Element element = std::move(self.open.back());
    self.open.pop_back();
    if (self.open.empty()) self.tree_bytes = 0;
    (self.open.empty() ? self.complete : self.open.back().children).push_back(std::move(element));
  }

  static void Text(void* data, const char* text, int size) {
    auto& self = *static_cast<Collector*>(data);
    self.bytes_without_event = 0;
    if (self.open.empty()) return;
    self.open.back().text.append(text, static_cast<size_t>(size));
    self.tree_bytes += static_cast<size_t>(size);
  }

  // The standard forbids a DTD. Its entities could multiply the text, or name other files.
  static void Doctype(void* data, const char*, const char*, const char*, int) {
    XML_StopParser(static_cast<Collector*>(data)->parser, XML_FALSE);
  }
};

std::string PartName(const std::filesystem::path& folder, std::string target) {
  std::ranges::replace(target, '\\', '/');
  return LowerCase(("/" / folder / target).lexically_normal().relative_path().string());
}

zip_source_t* SourceOf(zip_t* archive, const NewPart& part) {
  if (part.file == nullptr)
    return zip_source_buffer(archive, part.content.data(), part.content.size(), 0);
  // libzip closes the stream that it receives.
  return zip_source_filep(archive, fdopen(dup(fileno(part.file)), "rb"), 0, -1);
}

}  // namespace

void ThrowDamaged(std::string_view cause) {
  throw Unreadable{absl::DataLossError(Concat("is a damaged or incomplete DOCX, XLSX or PPTX (",
                                              OneLine(cause, 200), "); get the file again"))};
}

void CheckLimit(size_t count, size_t limit, std::string_view unit) {
  if (count <= limit) return;
  throw Unreadable{absl::ResourceExhaustedError(
      Concat("is too large (more than ", limit, " ", unit, "); split the file"))};
}

const Element& Element::operator[](std::string_view child) const {
  static const Element absent;
  const auto found = std::ranges::find(children, child, &Element::name);
  return found == children.end() ? absent : *found;
}

const std::string& Element::Get(std::string_view attribute) const {
  static const std::string absent;
  for (const auto& [key, value] : attributes) {
    if (key == attribute) return value;
  }
  return absent;
}

size_t Element::Number(std::string_view attribute, size_t otherwise) const {
  size_t number = 0;
  return ParseNumber(Get(attribute), number) ? number : otherwise;
}

bool Element::Flag(std::string_view attribute, bool otherwise) const {
  const std::string& value = Get(attribute);
  return value.empty() ? otherwise : value == "1" || value == "true" || value == "on";
}

std::string PartOfKind(const Links& links, std::string_view kind) {
  for (const auto& [id, link] : links) {
    if (link.kind == kind) return link.part;
  }
  return "";
}

std::string Packed(std::initializer_list<NewPart> parts) {
  constexpr int kFastLevel = 3;
  const std::unique_ptr<zip_source_t, void (*)(zip_source_t*)> buffer(
      zip_source_buffer_create(nullptr, 0, 0, nullptr), zip_source_free);
  zip_t* archive = zip_open_from_source(buffer.get(), ZIP_TRUNCATE, nullptr);
  if (archive == nullptr) return "";
  zip_source_keep(buffer.get());
  const bool added = std::ranges::all_of(parts, [&](const auto& part) {
    zip_source_t* content = SourceOf(archive, part);
    const auto index = static_cast<zip_uint64_t>(zip_file_add(archive, part.name, content, 0));
    return zip_set_file_compression(archive, index, ZIP_CM_DEFLATE, kFastLevel) == 0;
  });
  if (!added || zip_close(archive) != 0) {
    zip_discard(archive);
    return "";
  }
  zip_stat_t file;
  if (zip_source_stat(buffer.get(), &file) != 0 || zip_source_open(buffer.get()) != 0) return "";
  std::string bytes(file.size, '\0');
  return zip_source_read(buffer.get(), bytes.data(), bytes.size()) == std::ssize(bytes) ? bytes
                                                                                        : "";
}

Package::Package(std::string_view bytes, std::function<bool()> cancelled)
    : archive_(nullptr, zip_discard), cancelled_(std::move(cancelled)) {
  zip_source_t* source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
  archive_.reset(zip_open_from_source(source, ZIP_RDONLY, nullptr));
  if (!archive_) {
    zip_source_free(source);
    ThrowDamaged("its list of parts is unreadable");
  }
  for (size_t i = 0; const char* name = zip_get_name(archive_.get(), i, 0); ++i) {
    positions_.emplace(PartName("", name), i);
  }
}

Links Package::LinksOf(const std::string& part) {
  const std::filesystem::path path = part, folder = path.parent_path();
  const std::string list = PartName(folder, Concat("_rels/", path.filename().string(), ".rels"));
  Links links;
  if (!positions_.contains(list)) return links;
  Read(list, {"Relationship"}, [&](const Element& link) {
    const std::string &type = link.Get("Type"), &target = link.Get("Target");
    const std::string kind = type.substr(type.rfind('/') + 1);
    if (kind == "hyperlink") {
      links[link.Get("Id")] = {kind, "", OneLine(target, 2048)};
    } else if (link.Get("TargetMode") != "External") {
      CheckLimit(part.size() + target.size(), 2048, "bytes in the name of a part");
      links[link.Get("Id")] = {kind, PartName(folder, target)};
    }
    CheckLimit(links.size(), kMaxLinks, "links");
  });
  return links;
}

Element Package::Read(const std::string& part, std::initializer_list<std::string_view> names,
                      const std::function<void(const Element&)>& visit) {
  if (part.empty()) return {};
  zip_stat_t entry;
  if (!positions_.contains(part) || zip_stat_index(archive_.get(), positions_[part], 0, &entry)) {
    ThrowDamaged(part + " is missing");
  }
  if (entry.encryption_method != ZIP_EM_NONE) {
    throw Unreadable{absl::PermissionDeniedError(kHasPassword)};
  }
  unpacked_ += std::clamp<size_t>(entry.size, kMinPartBytes, kMaxUnpackedBytes + 1);
  CheckLimit(unpacked_, kMaxUnpackedBytes, "bytes after unpacking");
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file(
      zip_fopen_index(archive_.get(), entry.index, 0), zip_fclose);
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser(XML_ParserCreate(nullptr),
                                                                       XML_ParserFree);
  Collector found{parser.get(), names};
  XML_SetUserData(parser.get(), &found);
  XML_SetElementHandler(parser.get(), Collector::Start, Collector::End);
  XML_SetCharacterDataHandler(parser.get(), Collector::Text);
  XML_SetStartDoctypeDeclHandler(parser.get(), Collector::Doctype);
  std::string block(kBlockBytes, '\0');
  for (size_t left = entry.size, size = 1; size > 0; left -= size) {
    if (cancelled_ && cancelled_()) throw Unreadable{absl::CancelledError("cancelled")};
    // After an error, and if the declared size is false, `size` exceeds `left`.
    size = static_cast<size_t>(file ? zip_fread(file.get(), block.data(), block.size()) : -1);
    if (size > left) ThrowDamaged(part + " cannot be unpacked");
    if (!XML_Parse(parser.get(), block.data(), static_cast<int>(size), size == 0)) {
      if (found.too_deep)
        ThrowDamaged(Concat("more than ", kMaxXmlDepth, " nested levels in ", part));
      ThrowDamaged(Concat(part, ": ", XML_ErrorString(XML_GetErrorCode(parser.get()))));
    }
    // expat reads an unfinished tag again with each block.
    CheckLimit(found.bytes_without_event += size, kMaxTagBytes, "bytes in one tag");
    CheckLimit(found.tree_bytes, kMaxTreeBytes, "bytes for one table or paragraph");
    for (const Element& element : found.complete) visit(element);
    found.complete.clear();
  }
  return std::move(found.root);
}

void Package::Warn(const char* code, const std::string& text, std::string_view place) {
  if (warnings_.contains(text)) return;
  warnings_[text] = {code, place.empty() ? text : Concat(text, " (first: ", place, ")")};
}

void Package::LeaveOut(std::string_view parts, std::string_view place) {
  has_left_out_ = true;
  Warn("hidden_content", Concat("has hidden ", parts, ", which the models do not read"), place);
}

std::vector<DocumentWarning> Package::warnings() const {
  std::vector<DocumentWarning> list;
  for (const auto& [text, warning] : warnings_) list.push_back(warning);
  return list;
}

}  // namespace decentd::office
