# Functions that deploy/quickstart and deploy/compose share: names, models, questions. Source this
# file; it uses say.sh and the caller's variables.
# shellcheck shell=bash disable=SC2154,SC2034  # the files share variables

small_model_name=smollm2
node_names=(- alice bob carol dave) # index 1 to 4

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

# yaml_text TEXT: prints the text as a YAML string.
yaml_text() {
  local text=${1//\\/\\\\}
  printf '"%s"' "${text//\"/\\\"}"
}

# Prints the section `models` of node.yaml for $model (small, url or scripted). Uses
# $small_model_url, or $model_url, $model_name and $api_key_setting (a line of node.yaml, or empty),
# or $script_file. The small model cannot write scores, so its judge uses the method likelihood.
models_section() {
  local url name backend more='' system_prompt='' method=''
  case $model in
    scripted)
      backend="backend: scripted
    file: $(yaml_text "$script_file")"
      ;;
    *)
      if [[ $model == small ]]; then
        url=$small_model_url name=$small_model_name
        more=$'\n    max_tokens: 160'
        system_prompt=$'  system_prompt: Reply with one short sentence.\n'
        method=$'\n    method: likelihood'
      else
        url=$model_url name=$model_name
      fi
      [[ -z $api_key_setting ]] || more+=$'\n    '$api_key_setting
      backend="backend: openai
    url: $(yaml_text "$url")
    model: $(yaml_text "$name")
    concurrency: 2$more"
      ;;
  esac
  printf 'models:\n%s  answer:\n    %s\n\n  judge:\n    %s%s\n\n' \
    "$system_prompt" "$backend" "$backend" "$method"
}

# set_models NODE-YAML: replaces the section `models`.
set_models() {
  local section
  section=$(models_section)
  SECTION=$section awk '/^models:/ { print ENVIRON["SECTION"] "\n"; skip = 1; next }
    skip && /^[^ #]/ { skip = 0 }
    !skip' "$1" >"$1.new"
  mv "$1.new" "$1"
}

# Prints a hint if a proxy is configured, because a proxy cannot reach loopback.
say_proxy_hint() {
  local name excluded=${no_proxy-${NO_PROXY-}}
  for name in http_proxy HTTP_PROXY all_proxy ALL_PROXY; do
    [[ -n ${!name-} && ,$excluded, != *,127.0.0.1,* ]] || continue
    printf '  without the proxy    export no_proxy=%s\n' "127.0.0.1${excluded:+,$excluded}"
    return
  done
}

# ask_and_verify QUESTION: asks the council, and verifies the proof offline. Sets outcome: 0 for an
# answer, 2 if the council agreed that the round failed.
ask_and_verify() {
  local round bundle status=0
  say "$1"
  "${decentctl[@]}" ask --config "$client_config" --id-file "$dir/run/round" \
    -- "$1" || status=$?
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
  printf '\n'
  say "The same proof, verified offline with the roster:"
  say "decentctl verify $bundle --roster $roster"
  grep '^  ok' "$log" | sed 's/^/    /'
  if ((status == 2)); then
    say "The proof is valid. It shows that the round failed, because there were too few answers or"
    say "scores. On a busy machine, the small model can be too slow. Try again when it is idle."
  fi
  outcome=$status
}

