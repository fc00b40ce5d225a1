decentd_test(spending_test SOURCES spending_test.cc shared_ledger_test.cc DEPS spending)
decentd_test(covers_test SOURCES covers_test.cc DEPS llm)
