# Watches, replaces and recovers the pods of deploy/kubernetes/up. Source this file; it uses say.sh
# and the caller's variables.
# shellcheck shell=bash disable=SC2154,SC2016  # kubectl's templates have their own variables

kube() { kubectl ${namespace:+--namespace "$namespace"} "$@"; }
# field KIND/NAME TEMPLATE: prints an empty text for a missing object.
field() { kube get "$1" --ignore-not-found -o "go-template=$2"; }
# annotation NAME DEFAULT: prints a template.
annotation() { echo "{{or (and .metadata.annotations (index .metadata.annotations \"decentd/$1\")) \"$2\"}}"; }

# await WHAT COMMAND...
await() {
  local deadline=$((SECONDS + timeout))
  until "${@:2}"; do
    if ((SECONDS >= deadline)); then
      kube get pods,pvc -l app=decentd >&2
      fail "waited $timeout s for $1; see 'kubectl describe pod' and 'kubectl logs'." \
        "Run this command again to continue. To correct a setting, add --repair."
    fi
    sleep 2
  done
}

# Sets wanted: the hash of the present template. Fails until the controller has seen this template.
is_observed() {
  wanted=$(field statefulset/decentd \
    '{{if eq .metadata.generation (or .status.observedGeneration 0)}}{{.status.updateRevision}}{{end}}')
  [[ -n $wanted ]]
}

# Sets seen, which the next functions read: "NAME HASH EPOCH READY" of each pod that is not ending.
look() {
  seen=$(kube get pods -l app=decentd,controller-revision-hash -o go-template='{{range .items}}
    {{- if not .metadata.deletionTimestamp}}
    {{- .metadata.name}} {{index .metadata.labels "controller-revision-hash"}} '"$(annotation epoch 1)"'
    {{- range .status.conditions}}{{if eq .type "Ready"}} {{.status}}{{end}}{{end}}{{println}}{{end}}{{end}}')
}

is_outdated() { grep -q "^$1 " <<<"$seen" && ! grep -q "^$1 $wanted " <<<"$seen"; }

# The first pods with a new roster have no quorum yet, so during this change a pod only has to vote.
is_up() {
  ! grep -q "^$1 .* True$" <<<"$seen" || return 0
  grep -q "^$1 " <<<"$seen" && (($(cut -d ' ' -f 3 <<<"$seen" | sort -u | wc -l) > 1)) &&
    kube exec "$1" -c decentd -- decentd --health &>/dev/null
}

has_started() { look && is_up "$1"; }

find_ready_pod() {
  look && ready_pod=$(awk '$4 == "True" { print $1; exit }' <<<"$seen") && [[ -n $ready_pod ]]
}

refuse_if_down() {
  local pod
  look
  for pod in "$@"; do
    is_up "$pod" || fail "$pod is down, and the restart of another pod could stop the council." \
      "Run this command again when $pod is ready. If it needs this change to start, add --repair."
  done
}

name_down_pods() {
  local pod
  look
  for pod in "$@"; do is_up "$pod" || say "$pod is down; see 'kubectl describe pod' and 'kubectl logs'."; done
}

replace_pod() {
  say "replacing $1"
  kube delete pod "$1" --ignore-not-found --timeout "${timeout}s" >/dev/null
}

replace_down_pods() {
  local pod
  look
  for pod in "${pods[@]}"; do
    if is_outdated "$pod" && ! is_up "$pod"; then replace_pod "$pod"; fi
  done
}

replace_outdated_pods() {
  local pod other
  look
  for pod in "${pods[@]}"; do
    is_outdated "$pod" || continue
    # An interrupted run or --repair leaves new pods that are still starting.
    for other in "${pods[@]}"; do
      is_outdated "$other" || is_up "$other" || await "$other" has_started "$other"
    done
    refuse_if_down "${pods[@]}"
    replace_pod "$pod"
    await "$pod" has_started "$pod"
  done
}

# They have no place in the roster, so they never become ready.
replace_removed_pods() {
  local pod
  look
  for pod in "${all_pods[@]}"; do
    if is_removed "$pod" && is_outdated "$pod"; then replace_pod "$pod"; fi
  done
}

# read_card POD FOLDER
read_card() { kube logs "$1" -c identity 2>/dev/null | grep '^decentd-card/' >"$work/$2/$1"; }

# Also while its voting is suspended.
node_runs() { [[ -n $(kube exec "$1" -c decentd -- decentd --health 2>/dev/null) ]]; }

reports_loss() {
  ! node_runs "$1" || fail "$1 runs, so its database needs no recovery"
  [[ $(kube logs "$1" -c identity 2>/dev/null) != *--accept-new-key* ]] ||
    fail "$1 has lost its key too; run $program --accept-new-key $1"
  [[ $(kube logs "$1" -c decentd --tail 5 2>/dev/null) =~ decentd:\ error:\ .*(--accept-lost-database|db\ repair) ]]
}

node_container='.spec.containers[?(@.name=="decentd")]'
image_of() { kube get pod "$1" --ignore-not-found -o "jsonpath={$node_container.image}"; }

# has_ended POD CONTAINER: sets exit_code.
has_ended() {
  local state=".status.ephemeralContainerStatuses[?(@.name=='$2')].state"
  exit_code=$(kube get pod "$1" -o "jsonpath={$state.terminated.exitCode}{$state.waiting.reason}")
  [[ $exit_code != *Image* ]] || fail "$1 cannot start the image: $exit_code; check --image"
  [[ $exit_code =~ ^[0-9]+$ ]]
}

# run_beside POD IMAGE COMMAND...: runs an ephemeral container with the volumes of the pod's node, and
# waits for its end. It never restarts, and disappears with its pod. Sets container and exit_code.
run_beside() {
  container=up-$RANDOM$RANDOM
  kube get pod "$1" -o "jsonpath={$node_container.volumeMounts}, \"env\": {$node_container.env}" |
    sed 's/: $/: []/; s/.*/{"volumeMounts": &}/' >"$work/container.json"
  kube debug "$1" --quiet --container "$container" --image "$2" --profile restricted \
    --custom "$work/container.json" -- "${@:3}" || return
  await "the container $container of $1" has_ended "$1" "$container"
}

# Writes the pod's report (tools/decentctl/up/pod_report.h), as far as it is available.
read_report() {
  local file=$work/reports/$1 report=(decentctl setup-containers --report)
  [[ -n $(field "pod/$1" '{{if .status.initContainerStatuses}}started{{end}}') ]] || return 0
  read_card "$1" reports || true
  ! kube exec "$1" -c decentd -- "${report[@]}" >>"$file" 2>/dev/null || return 0
  # Without a card, the pod has never run, or its machine is lost. Otherwise its node is down, or its
  # image lacks this command.
  [[ -s $file ]] || return 0
  if [[ $(image_of "$1") != "$image" ]] ||
    ! kube exec "$1" -c decentd -- decentctl roster line >>"$file" 2>/dev/null; then
    if run_beside "$1" "$image" "${report[@]}" && ((exit_code == 0)); then
      kube logs "$1" -c "$container" >>"$file"
      return
    fi
  fi
  say "cannot read the database of $1. If the pods have approved a proposal, add an --image of this release."
}

# The option suspends even an intact node, so it must not stay in the pod's own container.
recover_database() {
  await "$1 to report a lost database" reports_loss "$1"
  run_beside "$1" "$(image_of "$1")" sh -ec 'decentctl db check || decentctl db repair --yes || true
      decentd --accept-lost-database &
      until [ -n "$(decentd --health 2>/dev/null)" ]; do kill -0 $!; sleep 5; done
      kill $!; wait $!'
  ((exit_code == 0)) || fail "the recovery failed:" "$(kube logs "$1" -c "$container" --tail 5)"
  replace_pod "$1"
  await "$1" node_runs "$1"
  kube exec "$1" -c decentd -- decentd --health 2>/dev/null || say "$1 becomes ready when it votes again."
}
