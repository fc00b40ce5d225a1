// Files of a closed database that are lost, cut, overwritten or written by another RocksDB.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "rocksdb/db.h"
#include "rocksdb/sst_file_writer.h"
#include "rocksdb/table.h"
#include "storage/rocksdb_open.h"
#include "storage/rocksdb_store.h"
#include "tests/contract/faulty_file_system.h"
#include "tests/contract/temp_directory.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;
using ::testing::Not;

std::string BytesOf(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void SetBytes(const fs::path& file, const std::string& bytes) {
  std::ofstream(file, std::ios::binary) << bytes;
}

// Without the file that names the process that holds the lock.
std::map<std::string, std::string> FilesOf(const std::string& directory) {
  std::map<std::string, std::string> files;
  for (const auto& entry : fs::directory_iterator(directory)) {
    files[entry.path().filename()] = BytesOf(entry.path());
  }
  files.erase("IN_USE_BY");
  return files;
}

// The last file whose name contains `part`.
fs::path LastFile(const std::string& directory, const std::string& part) {
  fs::path last;
  for (const auto& entry : fs::directory_iterator(directory)) {
    const bool matches = entry.path().filename().string().find(part) != std::string::npos;
    if (matches && entry.path() > last) last = entry.path();
  }
  return last;
}

class RocksDbFiles : public ::testing::Test {
 protected:
  static constexpr size_t kFooterBytes = 53;
  static constexpr size_t kFormatFromEnd = 12;

  RocksDbFiles() { Reopen(); }

  static RocksDbOptions At(const std::string& path) {
    RocksDbOptions options;
    options.path = path;
    return options;
  }
  static WriteBatch MarkBatch() {
    WriteBatch mark;
    mark.Put("mark", "set");
    return mark;
  }
  void Reopen() {
    store_.reset();
    RocksDbOptions options = At(path_);
    options.file_system = faults_;
    auto store = OpenRocksDbStore(options);
    ASSERT_TRUE(store.ok()) << store.status();
    store_ = *std::move(store);
  }
  absl::Status Vote(size_t bytes = 200) {
    WriteBatch batch;
    batch.Put("vote" + std::to_string(votes_), std::string(bytes, 'x'));
    absl::Status status = store_->WriteSynced(batch);
    if (status.ok()) ++votes_;
    return status;
  }
  // Leaves votes in two tables and in the log. The manifest gets the second table after the open.
  void Fill() {
    ASSERT_TRUE(Vote().ok());
    Reopen();
    ASSERT_TRUE(Vote().ok());
    ASSERT_TRUE(store_->CopyTo(directory_ / "backup", MarkBatch()).ok());  // flushes the log
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(Vote().ok());
  }
  // The files as a crash of the process would leave them.
  std::string Snapshot(const std::string& from) {
    std::string copy = directory_ / "snapshot";
    CopyAsAfterCrash(from, copy);
    return copy;
  }
  // Fails the test if the database opens without an acknowledged vote.
  absl::Status OpenWhole(const std::string& path) const {
    const auto store = OpenRocksDbStore(At(path));
    if (!store.ok()) return store.status();
    for (int i = 0; i < votes_; ++i) {
      const absl::Status read = (*store)->Get("vote" + std::to_string(i)).status();
      EXPECT_TRUE(read.ok()) << "vote " << i << ": " << read;
    }
    return absl::OkStatus();
  }
  // Writes like a release that does not know the file SYNCED_FILES.
  void VoteAsEarlierRelease() {
    store_.reset();
    std::unique_ptr<rocksdb::DB> database;
    ASSERT_TRUE(OpenRocksDatabase({}, path_, RocksDbAccess::kReadWrite, database).ok());
    ASSERT_TRUE(database->Put({}, "kvote" + std::to_string(votes_++), "x").ok());
  }

  void DamageEachFile() {
    std::mt19937 random(1);
    for (const auto& [name, bytes] : FilesOf(path_)) {
      std::vector<std::pair<std::string, std::string>> damages = {{"deleted", ""}, {"emptied", ""}};
      for (int i = 0; i < 3 && !bytes.empty(); ++i) {
        const size_t kept = i == 0 ? bytes.size() - 1 : random() % bytes.size();
        const std::string start = bytes.substr(0, kept);
        damages.emplace_back("cut to " + std::to_string(kept), start);
        if (i == 2) {
          damages.emplace_back("zero from " + std::to_string(kept),
                               start + std::string(bytes.size() - kept, '\0'));
        }
      }
      for (const auto& [damage, content] : damages) {
        SCOPED_TRACE(::testing::Message() << name << " " << damage);
        const fs::path file = fs::path(Snapshot(path_)) / name;
        SetBytes(file, content);
        if (damage == "deleted") fs::remove(file);
        const absl::Status status = OpenWhole(file.parent_path());
        const bool needed = name.ends_with(".log") || name.ends_with(".sst") ||
                            name.starts_with("MANIFEST") || name == "CURRENT";
        EXPECT_TRUE(status.ok() || (needed && absl::IsDataLoss(status))) << status;
      }
    }
  }

  TempDirectory directory_;
  std::string path_ = directory_ / "db";
  std::shared_ptr<FaultyFileSystem> faults_ = std::make_shared<FaultyFileSystem>();
  std::unique_ptr<DiskStore> store_;
  int votes_ = 0;
};

TEST_F(RocksDbFiles, AfterAStopNoDamageLosesAWriteSilently) {
  Fill();
  store_.reset();
  DamageEachFile();
}

TEST_F(RocksDbFiles, AfterACrashNoDamageLosesAWriteSilently) {
  Fill();
  DamageEachFile();
}

// The last write is intact, and earlier ones are missing.
TEST_F(RocksDbFiles, TheOlderOfTwoLogsIsNeeded) {
  Fill();
  const fs::path older = LastFile(path_, ".log").filename();
  faults_->Set(Fault::kFullAtOnce, ".sst");
  ASSERT_TRUE(Vote(9'000'000).ok());
  Vote().IgnoreError();  // starts a new log, whose flush fails before or after this write
  store_.reset();
  ASSERT_NE(LastFile(path_, ".log").filename(), older);
  EXPECT_TRUE(OpenWhole(Snapshot(path_)).ok());
  fs::remove(path_ / older);
  EXPECT_TRUE(absl::IsDataLoss(OpenWhole(path_)));
}

// This includes the ends of records, where the rest of a file looks complete.
TEST_F(RocksDbFiles, EachCutOfTheLogOrManifestIsNamedAndChangesNothing) {
  Fill();
  const std::string copy = Snapshot(path_);
  for (const char* part : {".log", "MANIFEST"}) {
    const fs::path file = LastFile(copy, part);
    const std::string bytes = BytesOf(file);
    for (size_t kept = 0; kept < bytes.size(); ++kept) {
      SetBytes(file, bytes.substr(0, kept));
      const absl::Status status = OpenWhole(copy);
      ASSERT_TRUE(absl::IsDataLoss(status)) << file << " cut to " << kept << ": " << status;
      ASSERT_THAT(std::string(status.message()), HasSubstr(file.filename().string()));
    }
    SetBytes(file, bytes);
  }
  EXPECT_EQ(FilesOf(copy), FilesOf(path_));
  EXPECT_TRUE(OpenWhole(copy).ok());
}

TEST_F(RocksDbFiles, APowerLossCausesNoFalseAlarmAndHidesNoEmptyLog) {
  for (int step = 0; step < 6; ++step) {
    if (step == 2) Reopen();
    if (step == 4) {
      ASSERT_TRUE(store_->Compact().ok());
    }
    ASSERT_TRUE(Vote().ok());
    for (const bool emptied : {false, true}) {
      const std::string copy = Snapshot(path_);
      SetBytes(copy + "/SYNCED_FILES", faults_->DurableRecord());
      if (emptied) SetBytes(LastFile(copy, ".log"), "");
      EXPECT_EQ(OpenWhole(copy).ok(), !emptied) << step;
    }
  }
}

// SYNCED_FILES lags by several votes, which must survive.
TEST_F(RocksDbFiles, AWriteWithUnwrittenSectorsIsDroppedAndAllEarlierOnesAreKept) {
  std::mt19937 random(1);
  for (int run = 0; run < 12; ++run) {
    Reopen();
    const bool is_first_write = run == 0;  // of a log that the record does not list yet
    ASSERT_TRUE(is_first_write || Vote(random() % 40'000).ok());
    const std::string record = BytesOf(path_ + "/SYNCED_FILES");
    ASSERT_TRUE(is_first_write || (Vote().ok() && Vote().ok()));
    const size_t begin = fs::file_size(LastFile(path_, ".log"));
    ASSERT_TRUE(Vote(2'000 + random() % 80'000).ok());
    --votes_;
    std::string bytes = BytesOf(LastFile(path_, ".log"));
    const size_t size = bytes.size(), middle = begin + random() % (size - begin - 1'100);
    const size_t sector = middle - middle % 512 + 512;
    const std::pair<size_t, size_t> zeros[] = {{middle, size},         {begin + run, size},
                                               {size - 1, size},       {middle, size + 4'096},
                                               {sector, sector + 512}, {begin, sector}};
    const auto [from, to] = zeros[run % std::size(zeros)];
    bytes.replace(from, to - from, to - from, '\0');
    const std::string copy = Snapshot(path_);
    SetBytes(copy + "/SYNCED_FILES", record);
    SetBytes(LastFile(copy, ".log"), bytes);
    EXPECT_EQ(OpenWhole(copy), absl::OkStatus()) << run;
  }
}

TEST_F(RocksDbFiles, AnEditOfTheManifestThatEndsInZerosIsDropped) {
  Fill();
  const fs::path manifest = LastFile(Snapshot(path_), "MANIFEST");
  SetBytes(manifest, BytesOf(manifest) + std::string("crc!\x09\0\1edit\0\0\0\0\0", 16));
  EXPECT_EQ(OpenWhole(manifest.parent_path()), absl::OkStatus());
}

TEST_F(RocksDbFiles, OtherDamageBeyondTheRecordedLengthIsNotDropped) {
  Fill();
  const std::string record = BytesOf(path_ + "/SYNCED_FILES");
  ASSERT_TRUE(Vote(3'000).ok() && Vote(3'000).ok());
  const std::string intact = BytesOf(LastFile(path_, ".log"));
  // A later write proves that the one with the zeros was acknowledged.
  const std::pair<size_t, std::string> damages[] = {{5'000, std::string(1'100, '\0')}, {9, "y"}};
  for (const auto& [from_end, damage] : damages) {
    const std::string bytes =
        std::string(intact).replace(intact.size() - from_end, damage.size(), damage);
    const std::string copy = Snapshot(path_);
    SetBytes(copy + "/SYNCED_FILES", record);
    SetBytes(LastFile(copy, ".log"), bytes);
    EXPECT_TRUE(absl::IsDataLoss(OpenWhole(copy))) << from_end;
    EXPECT_TRUE(BytesOf(LastFile(copy, ".log")) == bytes);
  }
}

TEST_F(RocksDbFiles, AnIdleStoreMakesItsRecordDurable) {
  Fill();
  ASSERT_TRUE(faults_->WaitUntilTheRecordIsDurable());
  const std::string copy = Snapshot(path_);
  SetBytes(copy + "/SYNCED_FILES", faults_->DurableRecord());
  const fs::path log = LastFile(copy, ".log");
  fs::resize_file(log, fs::file_size(log) - 1);
  EXPECT_TRUE(absl::IsDataLoss(OpenWhole(copy)));
}

TEST_F(RocksDbFiles, ALogThatIsLostWhileTheDiskIsFullStopsAllWriting) {
  Fill();
  faults_->Set(Fault::kFullAtOnce);
  ASSERT_TRUE(absl::IsResourceExhausted(Vote()));
  SetBytes(LastFile(path_, ".log"), "");
  faults_->Set(Fault::kNone);
  EXPECT_TRUE(absl::IsDataLoss(Vote()));
  store_.reset();
  EXPECT_TRUE(absl::IsDataLoss(OpenWhole(path_)));
}

TEST_F(RocksDbFiles, AnEarlierReleaseInBetweenCausesNoFalseAlarm) {
  Fill();
  VoteAsEarlierRelease();
  EXPECT_TRUE(OpenWhole(Snapshot(path_)).ok());
  Reopen();
  ASSERT_TRUE(Vote().ok());
  DamageEachFile();
}

TEST_F(RocksDbFiles, TheLogOfAnEarlierReleaseIsNeeded) {
  Fill();
  VoteAsEarlierRelease();
  fs::remove(path_ + "/SYNCED_FILES");
  EXPECT_TRUE(OpenWhole(Snapshot(path_)).ok());
  fs::remove(LastFile(path_, ".log"));
  EXPECT_TRUE(absl::IsDataLoss(OpenWhole(path_)));
}

TEST_F(RocksDbFiles, ACopyAndARepairedDatabaseCannotLoseTheirMark) {
  Fill();
  store_.reset();
  ASSERT_TRUE(RepairRocksDb(At(path_), MarkBatch()).ok());
  for (const std::string& path : {path_, directory_ / "backup"}) {
    SetBytes(LastFile(path, ".log"), "");
    EXPECT_TRUE(absl::IsDataLoss(OpenRocksDbStore(At(path)).status())) << path;
  }
}

TEST_F(RocksDbFiles, ALostLogCanBeAcceptedAndLeavesTheMark) {
  Fill();
  store_.reset();
  RocksDbOptions accepting = At(path_);
  accepting.accept_lost_log = MarkBatch();
  EXPECT_TRUE(absl::IsNotFound((*OpenRocksDbStore(accepting))->Get("mark").status()));
  Reopen();
  ASSERT_TRUE(Vote().ok());
  store_.reset();
  fs::remove(LastFile(path_, ".log"));
  ASSERT_TRUE(OpenRocksDbStore(accepting).ok());
  Reopen();
  EXPECT_TRUE(store_->Get("mark").ok());
  EXPECT_TRUE(store_->Get("vote0").ok());
}

// Opening the database would delete the tables that the manifest has lost.
TEST_F(RocksDbFiles, ACutManifestNeedsARepairWhichKeepsAllWrites) {
  Fill();
  store_.reset();
  const fs::path manifest = LastFile(path_, "MANIFEST");
  fs::resize_file(manifest, fs::file_size(manifest) - 1);
  RocksDbOptions accepting = At(path_);
  accepting.accept_lost_log = MarkBatch();
  EXPECT_TRUE(absl::IsDataLoss(OpenRocksDbStore(accepting).status()));
  ASSERT_TRUE(RepairRocksDb(At(path_), MarkBatch()).ok());
  EXPECT_TRUE(OpenWhole(path_).ok());
}

TEST_F(RocksDbFiles, TheDirectoryMayBeNamedInAnyForm) {
  store_.reset();
  for (const std::string& form : {path_ + "/", path_ + "//.", fs::relative(path_).string()}) {
    store_ = *OpenRocksDbStore(At(form));
    ASSERT_TRUE(Vote().ok());
    store_.reset();
    const std::string copy = Snapshot(path_);
    SetBytes(LastFile(copy, ".log"), "");
    EXPECT_TRUE(absl::IsDataLoss(OpenWhole(copy))) << form;
  }
}

TEST_F(RocksDbFiles, TablesHaveTheFormatThatDebian12Reads) {
  Fill();
  const std::string table = BytesOf(LastFile(path_, ".sst"));
  EXPECT_EQ(table.substr(table.size() - kFormatFromEnd, 4), std::string("\5\0\0\0", 4));
}

TEST_F(RocksDbFiles, ANewerTableFormatIsNamedAndNotRepaired) {
  Fill();
  store_.reset();
  const fs::path file = LastFile(path_, ".sst");
  std::string table = BytesOf(file);
  table[table.size() - kFormatFromEnd] = 99;
  SetBytes(file, table);
  EXPECT_TRUE(RepairRocksDb(At(Snapshot(path_)), MarkBatch()).ok()) << "this is only damage";

  table.replace(table.size() - kFooterBytes + 1, 4, "\x3e\x00\x7a\x00", 4);
  SetBytes(file, table);
  const auto before = FilesOf(path_);
  for (const absl::Status& status : {OpenWhole(path_), RepairRocksDb(At(path_), MarkBatch())}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("format 99"));
    EXPECT_THAT(std::string(status.message()), Not(HasSubstr("db repair")));
  }
  EXPECT_TRUE(FilesOf(path_) == before);
}

TEST_F(RocksDbFiles, ATableWithAnUnknownCompressionIsNotRepaired) {
  store_.reset();
  rocksdb::BlockBasedTableOptions unchecked;
  unchecked.checksum = rocksdb::kNoChecksum;
  // The table must declare a compression, or RocksDB 11 reads its block with a null decompressor.
  // This format declares it although the block is too short to be compressed.
  unchecked.format_version = 5;
  rocksdb::Options options;
  options.compression = rocksdb::kLZ4Compression;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(unchecked));
  const std::string file = path_ + "/000099.sst";
  rocksdb::SstFileWriter writer({}, options);
  ASSERT_TRUE(writer.Open(file).ok() && writer.Put("k", "value").ok() && writer.Finish().ok());
  // The value, one restart point and their number end the block. Its compression follows.
  std::string table = BytesOf(file);
  table[table.find("value") + 5 + 8] = rocksdb::kXpressCompression;  // exists only on Windows
  SetBytes(file, table);
  const auto before = FilesOf(path_);
  EXPECT_TRUE(absl::IsFailedPrecondition(RepairRocksDb(At(path_), MarkBatch())));
  EXPECT_TRUE(FilesOf(path_) == before);
}

}  // namespace
}  // namespace decentd
