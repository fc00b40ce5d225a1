# Functions that deploy/quickstart and deploy/compose share: models and questions. Source this
# file; it uses say.sh and the caller's variables.
# shellcheck shell=bash disable=SC2154,SC2034  # the files share variables

models=() model_names=() # from the options

# find_program NAME: prints the path of a program below $bin_dir, an installation or a build folder.
find_program() {
  local place
  for place in "" bin/ node/ tools/decentctl/; do
    if [[ -x $bin_dir/$place$1 && ! -d $bin_dir/$place$1 ]]; then
      echo "$bin_dir/$place$1"
      return
    fi
  done
  return 1
}

# Converts $models to arguments of decentctl up. Each URL takes the next of $model_names, and the
# first --scripted becomes four members.
#
# A single URL sets only_url: it is the model of four members, it
# replaces an earlier --scripted, and its server can be down.
resolve_models() {
  local model urls=0 scripted='' words=("${models[@]}")
  models=() only_url=
  for model in "${words[@]}"; do
    if [[ $model == --scripted ]]; then
      [[ -n $scripted ]] || models+=(scripted{,,,})
      scripted=1
    elif [[ $model =~ ^https?:// ]]; then
      [[ -n ${model_names[urls]-} ]] ||
        fail "each --model URL requires a --model-name, the name of the model on that server"
      only_url=${model_names[urls++]}@$model
      models+=("$only_url")
    else
      models+=("$model")
    fi
  done
  ((urls == ${#model_names[@]})) || fail "each --model-name requires a --model URL"
  ((urls == 1 && ${#models[@]} == (scripted ? 5 : 1))) || only_url=
  [[ -n $only_url ]] || return 0
  [[ ${words[-1]} != --scripted ]] || fail "--scripted would replace --model URL; remove one of them"
  [[ -z $scripted ]] || say "--model URL replaces --scripted"
  models=("$only_url"{,,,})
  options+=(--no-test)
}

# node_name NUMBER: as in tools/decentctl/base/site.h.
node_name() {
  local names=(- alice bob carol dave)
  echo "${names[$1]:-node$1}"
}

# say_proxy_hint TITLE: prints a hint if a proxy is configured, because a proxy cannot reach loopback.
say_proxy_hint() {
  local name excluded=${no_proxy-${NO_PROXY-}}
  for name in http_proxy HTTP_PROXY all_proxy ALL_PROXY; do
    [[ -n ${!name-} && ,$excluded, != *,127.0.0.1,* ]] || continue
    printf '%sexport no_proxy=%s\n' "$1" "127.0.0.1${excluded:+,$excluded}"
    return
  done
}

# ask_and_verify QUESTION: asks the council, and verifies the proof offline. Sets outcome: 0 for an
# answer, 2 if the council agreed that the round failed.
ask_and_verify() {
  local round bundle status=0 form=() own=${XDG_CONFIG_HOME:-$HOME/.config}/decentd
  printf 'Question: %s\n\n' "$1"
  # Each advised command would repeat the flag, which the user's default council does not need.
  [[ $client_config -ef $own/local-council && (! -e $own/client.yaml || -e $own/prefer-local-council) ]] ||
    form=(--config "$client_config")
  DECENTD_CLIENT_CONFIG=$client_config "${decentctl[@]}" ask --id-file "$dir/run/round" \
    "${form[@]}" -- "$1" </dev/null || status=$?
  # The small model often writes until its token limit, and decentctl has printed a warning.
  ((status != 18)) || status=0
  # A failed round has a proof too.
  ((status == 0 || status == 2)) ||
    fail_with_log "$first_log" "no answer from the council (exit status of decentctl ask: $status)"
  round=$(cat "$dir/run/round")
  mkdir -p "$dir/rounds"
  bundle=$dir/rounds/$round.bundle
  local log=$dir/logs/verify.log
  "${decentctl[@]}" rounds export "$round" --config "$client_config" --out "$bundle" >"$log" 2>&1 ||
    fail_with_log "$log" "cannot export the proof of the round"
  "${decentctl[@]}" verify "$bundle" --roster "$roster" >"$log" 2>&1 ||
    fail_with_log "$log" "invalid proof: $bundle"
  echo "Proof verified offline: ${dir/#"$HOME"\//\~/}/rounds/${round:0:8}*"
  if ((status == 2)); then
    say "The proof is valid. It shows that the round failed, because there were too few answers or"
    say "scores. On a busy machine, the small model can be too slow. Try again when it is idle."
  fi
  outcome=$status
}

