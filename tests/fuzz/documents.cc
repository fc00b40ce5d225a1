// A user's file. Random changes break the checksums of an archive, so the input also serves as each
// part of an intact one.
#include "node/base/text/text.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/package.h"
#include "node/questions/documents/pictures/bare_picture.h"
#include "node/questions/documents/pictures/picture_tags.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

std::string ArchiveOf(std::string_view part) {
  std::string links = "<l>";
  for (const char* kind : {"officeDocument", "sharedStrings", "styles", "numbering", "comments"}) {
    Append(links, "<Relationship Target='a' Id='", kind, "' Type='", kind, "'/>");
  }
  links += "</l>";
  return office::Packed({{"a", part}, {"_rels/.rels", links}, {"_rels/a.rels", links}});
}

// One picture of each format, and a colour profile.
std::vector<std::string> PictureSeeds() {
  using namespace std::string_literals;
  return {
      "\377\330\377\341\0\36Exif\0\0II*\0\10\0\0\0\1\0\22\1\3\0\1\0\0\0\6\0\0\0\377\342\0\21ICC_PROFILE\0\1\1p\377\332\0\2xy\377\331"s,
      "\211PNG\15\12\32\12\0\0\0\0IHDR\250\241\256\12\0\0\0\14iCCPp\0\0x\234+\0\0\0q\0qO\300S\177\0\0\0\1IDATpx=\14\324\0\0\0\0IEND\256B`\202"s,
      "RIFFL\0\0\0WEBPVP8X\12\0\0\0\2wwwwwwwwwANMF$\0\0\0ffffffffffffffffALPH\1\0\0\0a\0VP8 \1\0\0\0p\0EXIF\2\0\0\0MM"s,
      "GIF89a\1\0\1\0\0\0\0!\377\13NETSCAPE2.0\3\1\0\0\0!\371\4ctrl\0,\0\0\0\0\1\0\1\0\0\2\1D\0;"s,
      std::string(128, 'h') + "\0\0\0\1rTRC\0\0\0\220\0\0\0\4curv"s};
}

void ReadUsersFile(std::string_view input) {
  const std::string archive = ArchiveOf(input);
  const auto without_poppler = [](const std::string& bytes) { return ReadOffice(bytes); };
  for (const auto& file : {ReadDocument(std::string(input), "", without_poppler),
                           ReadOffice(archive), ReadSheet(archive, "")}) {
    Require(!file.ok() || file->is_picture() || IsValidUtf8(file->content));
  }
  const std::optional<std::string> bare = BarePicture(input);
  Require(!bare || BarePicture(*bare) == bare);
  const std::string profile = pictures::BareColourProfile(input);
  Require(pictures::BareColourProfile(profile) == profile);
}

}  // namespace

Target Documents() {
  Target target{ReadUsersFile, {"a;K\xF6ln\nGrüße\xC3\n", "\xCF\xF0\xE8\xE2\xE5\xF2 \xEC\xE8\xF0"}};
  for (
      const char* part :
      {R"(<workbook><sheet name="a" r:id="styles"/><si><t>a_x000D_</t></si><numFmts><f numFmtId="1" formatCode="[>5]#,##0.0E+0;# ?/?;d [h]:mm:ss.0"/></numFmts><cellXfs><xf numFmtId="1"/></cellXfs><row r="2"><c r="B2" t="s"><v>0</v></c><c><v>7e3</v></c><c><v>-1.5</v></c><c><v>2.5</v></c></row></workbook>)",
       R"(<document><num w:numId="1"><lvl w:ilvl="0"><start w:val="4"/><numFmt w:val="upperRoman"/><lvlText w:val="%1."/></lvl></num><tbl><tr><tc><tcPr><gridSpan w:val="2"/></tcPr><p><pPr><numPr><numId w:val="1"/></numPr></pPr><ins><r><t>a</t><footnoteReference w:id="1"/></r></ins></p></tc></tr></tbl></document>)",
       R"(<presentation show="1"><sldId r:id="styles"/><sp><p><r><t>a</t></r></p></sp><pic/></presentation>)"}) {
    Require(ReadOffice(ArchiveOf(part)).ok());
    target.seeds.insert(target.seeds.end(), {part, ArchiveOf(part)});
  }
  for (const std::string& picture : PictureSeeds()) {
    Require(BarePicture(picture) || !pictures::BareColourProfile(picture).empty());
    target.seeds.push_back(picture);
  }
  return target;
}

}  // namespace decentd::fuzz
