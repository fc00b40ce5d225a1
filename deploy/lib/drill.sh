# The drill of deploy/quickstart. Source this file; it uses say.sh and the caller's variables.
# shellcheck shell=bash disable=SC2154  # the files share variables

drill_question="What is the capital of Australia?"
drill_truth=Canberra
drill_lie="Sydney is the capital."

# has_only_own_models: whether each model is scripted, or runs on a server that `up` has
# started. A drill then costs no money.
has_only_own_models() {
  local port node settings
  port=$("$decentctl" config show --dir "$dir/nodes/node1" 2>/dev/null |
    sed -n 's|^http\.listen  *127\.0\.0\.1:\([0-9]*\).*|\1|p')
  [[ -n $port ]] || return 1
  for node in "$dir"/nodes/node*/; do
    settings=$("$decentctl" config show --dir "$node" 2>/dev/null) || return 1
    # The four local servers begin 101 ports below the first API.
    awk -v first=$((port - 101)) '
      $1 ~ /^models\.(answer|judge)\.backend$/ && $2 != "scripted" { others++ }
      $1 ~ /^models\.(answer|judge)\.url$/ {
        for (i = 0; i < 4; i++) others -= $2 == "http://127.0.0.1:" (first + i) "/v1"
      }
      END { exit others != 0 }' <<<"$settings" || return 1
  done
}

# last_field NAME JSON: prints a text of the last round of a drill. JSON's escapes
# stay, so the text of a model cannot control the terminal.
last_field() {
  sed -n "s/^ *\"$1\": \"\(.*\)\",\{0,1\}\$/\1/p" <<<"$2" | tail -n 1 |
    LC_ALL=C sed 's/[^ -~]\{1,\}/?/g'
}

# Lets one of four members lie in a temporary council, and prints the result.
show_drill() {
  local report winner log=$dir/logs/drill.log
  echo "A drill in which one of four members lies: $drill_question"
  report=$("$decentctl" drill --dir "$dir/nodes/node1" --nodes 4 --faulty 1 --timeout 3m --json \
    --bin "$bin_dir" --question "$drill_question" --lie "$drill_lie" 2>"$log" 9>&-) || true
  case $(last_field end "$report") in
    honest_won)
      winner=$(last_field answer "$report")
      if [[ ${winner,,} == *"${drill_truth,,}"* ]]; then
        echo "  The lie has lost, despite its own full marks: \"${drill_lie}\""
      else
        echo "  The lie: \"${drill_lie}\" An honest answer wins, but lacks $drill_truth."
      fi
      if ((${#winner} > 62)); then winner="${winner:0:59}..."; fi
      echo "  The winner: \"$winner\""
      ;;
    faulty_won)
      echo "  The lie has won, with its own full marks: \"${drill_lie}\""
      echo "  These judges are too weak. To find better ones, run 'decentctl models'."
      ;;
    *) echo "  The drill has no result, see $log" ;;
  esac
}
