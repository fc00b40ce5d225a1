decentd_test(codec_test
  SOURCES body_test.cc encoding_test.cc refusal_test.cc verifier_test.cc evidence_test.cc limits_test.cc
          mutation_test.cc fit_to_roster_test.cc
  DEPS codec core crypto)
