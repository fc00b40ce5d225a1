#include "storage/table_format.h"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "rocksdb/iterator.h"
#include "rocksdb/sst_file_reader.h"
#include "rocksdb/table.h"
#include "rocksdb/version.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> TablesIn(const std::string& directory) {
  std::vector<fs::path> tables;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, ignored)) {
    if (entry.path().extension() == ".sst" && entry.is_regular_file(ignored)) {
      tables.push_back(entry.path());
    }
  }
  return tables;
}

// The format of a table, if it is at least 6. The footer (RocksDB's table/format.cc) ends with the
// format and a magic number. From format 6 on, it has a second magic number, so a damaged format
// number of an older table is not mistaken for a newer format.
std::optional<uint32_t> NewerFormatOf(const fs::path& table) {
  constexpr int kFooterBytes = 53;
  constexpr size_t kFormatAt = 41;
  constexpr std::string_view kMagic("\xf7\xcf\xf4\x85\xb7\x41\xe2\x88", 8);
  constexpr std::string_view kSecondMagic("\x3e\x00\x7a\x00", 4);
  std::string footer(kFooterBytes, '\0');
  std::ifstream in(table, std::ios::binary);
  if (!in.seekg(-kFooterBytes, std::ios::end).read(footer.data(), kFooterBytes) ||
      !footer.ends_with(kMagic) || footer.substr(1, kSecondMagic.size()) != kSecondMagic) {
    return std::nullopt;
  }
  uint32_t format = 0;
  for (size_t i = 0; i < sizeof format; ++i) {
    format |= uint32_t{static_cast<uint8_t>(footer[kFormatAt + i])} << (8 * i);
  }
  return format;
}

bool LibraryKnows(uint32_t format) {
  rocksdb::BlockBasedTableOptions table;
  table.format_version = format;
  const std::unique_ptr<rocksdb::TableFactory> factory(rocksdb::NewBlockBasedTableFactory(table));
  return factory->ValidateOptions(rocksdb::DBOptions(), rocksdb::ColumnFamilyOptions()).ok();
}

}  // namespace

absl::Status CheckTableFormats(const std::string& directory) {
  for (const fs::path& table : TablesIn(directory)) {
    const std::optional<uint32_t> format = NewerFormatOf(table);
    if (!format || LibraryKnows(*format)) continue;
    return absl::FailedPreconditionError(absl::StrCat(
        "the database ", directory,
        " was written with a newer RocksDB: ", table.filename().string(), " has table format ",
        *format, ", which RocksDB ", ROCKSDB_MAJOR, ".", ROCKSDB_MINOR,
        " cannot read. To convert it, start this release of decentd on the system that wrote it, "
        "and run 'decentctl db compact'; nothing was changed"));
  }
  return absl::OkStatus();
}

absl::Status CheckTablesBeforeRepair(const std::string& directory, const rocksdb::Options& tuned) {
  if (absl::Status status = CheckTableFormats(directory); !status.ok()) return status;
  for (const fs::path& table : TablesIn(directory)) {
    if (!std::ifstream(table)) {
      return absl::FailedPreconditionError(
          absl::StrCat("cannot open ", table.string(),
                       ": check its owner and permissions; nothing was changed"));
    }
    rocksdb::SstFileReader reader(tuned);
    rocksdb::Status status = reader.Open(table.string());
    if (status.ok()) {
      const std::unique_ptr<rocksdb::Iterator> keys(reader.NewIterator(rocksdb::ReadOptions()));
      keys->SeekToFirst();
      status = keys->status();
    }
    if (status.IsNotSupported()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "this system's RocksDB cannot read ", table.string(), " (", status.ToString(),
          "): use the database on the system that wrote it; nothing was changed"));
    }
  }
  return absl::OkStatus();
}

}  // namespace decentd
