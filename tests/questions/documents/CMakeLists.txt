decentd_test(documents_test
  SOURCES bare_picture_test.cc document_test.cc encoded_pictures_test.cc hidden_parts_test.cc
          tables_test.cc
  DEPS documents json PkgConfig::file_formats)
