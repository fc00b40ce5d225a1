# One scene with real daemons for each job, for tests/run without options. It installs no Python
# package, so the scenes find none in CI either.
function(decentd_scenes group)
  list(TRANSFORM ARGN REPLACE "^(.*)\\.(.*)\\.(.*)$" "test_\\1.\\2.test_\\3")
  add_test(NAME scenes_${group} COMMAND ${Python3_EXECUTABLE} run_module.py --own-network ${ARGN}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/harness)
  set_tests_properties(scenes_${group} PROPERTIES COST 10 LABELS e2e TIMEOUT 900
    ENVIRONMENT "DECENTD_BIN=${CMAKE_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1;DECENTD_TEST_VENV=/dev/null")
endfunction()

decentd_scenes(ask
  round.Round.every_node_decides_the_answer_that_the_judges_prefer
  round.Round.the_proofs_of_all_nodes_are_valid_and_have_the_same_winner
  round.Round.a_damaged_proof_is_rejected
  http.Http.a_chat_returns_the_answer_and_the_report
  http.Http.a_stream_has_only_chunks_and_usage
  judge.Judge.a_lying_judge_does_not_choose_the_winner
  merge.MergeTest.http_delivers_all_findings_and_bills_both_rounds)
decentd_scenes(agents
  tools.Tools.one_member_cannot_make_an_agent_run_a_command
  guard.ThreeMembers.two_misled_members_suffice_only_without_the_guard
  hook_installed.Installed.an_edit_stays_unread_until_a_round_passes
  merge.MergeTest.mcp_delivers_all_findings)
decentd_scenes(review
  review.Review.the_list_has_each_finding_with_its_counts_and_comes_from_the_proof
  review.Review.a_gate_counts_unfolded_findings)
decentd_scenes(tables
  batch.Batch.equal_labels_need_no_judges_and_equal_prompts_one_round
  batch.Batch.evaluate_measures_the_same_rounds)
decentd_scenes(operate
  up.Up.start_ask_resume_and_stop
  founding.OneMachine.the_commands_of_the_manual
  spending.Limits.a_member_spends_only_its_share
  scopes.Scopes.decentctl_works_with_a_key_that_only_asks
  history.HonestCouncil.the_history_only_grows)
decentd_scenes(faults
  byzantine.Byzantine.one_of_four_sends_different_messages_to_different_nodes
  crash.Crash.a_round_continues_after_all_nodes_were_killed)
