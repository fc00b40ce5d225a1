# The council of deploy/compose: containers from deploy/compose.yaml. Source this file; it uses
# say.sh, council.sh, folder.sh, stored.sh and the caller's variables.
#
#   $dir/settings          the options of the last run
#   $dir/compose.env       the settings of docker-compose
#   $dir/compose.more.yaml the nodes after the fourth, and --gateway-port
#   $dir/secrets           mode 0700: passphrases of the nodes' keys, API keys of the models, api_key
#                          for alice's HTTP API, and api_keys with the SHA-256 of its valid keys
#   $dir/roster.yaml, client/client.yaml, logs, run
#   $dir/rounds/*.bundle   proofs of the rounds that this script started
#   volumes PROJECT_alice, PROJECT_alice-data, ...
# shellcheck shell=bash disable=SC2154,SC2034  # the files share variables

model_volume=decentd-small-model
model_image=decentd-small-model
ca_in_container=/run/ca-certificates.crt

council_exists() { [[ -e $dir/complete ]]; }

# Uses Compose v2 if it is installed, else docker-compose 1.29.
find_compose() {
  if docker compose version >/dev/null 2>&1; then
    compose_command=(docker compose)
  elif command -v docker-compose >/dev/null; then
    compose_command=(docker-compose)
  else
    fail "docker-compose is not installed; on Debian, run: apt-get install docker-compose"
  fi
}

compose() {
  local files=(--file "$root/deploy/compose.yaml")
  [[ ! -e $dir/compose.more.yaml ]] || files+=(--file "$dir/compose.more.yaml")
  # Environment variables have priority over compose.env.
  DECENTD_PORT=$port "${compose_command[@]}" --project-name "$project" --env-file "$dir/compose.env" \
    --profile small-model "${files[@]}" "$@"
}

# Includes former members, whose volumes remain.
nodes_with_volumes() {
  local count=4
  while docker volume inspect "${project}_node$((count + 1))" >/dev/null 2>&1; do ((count++)); done
  echo "$count"
}

# Prints the additions to deploy/compose.yaml for $nodes nodes.
more_services() {
  local i services='' volumes='' secrets='' name
  for ((i = 5; i <= nodes; i++)); do
    services+="
  node$i: {extends: {file: '${root//\'/\'\'}/deploy/compose.base.yaml', service: node},
    volumes: ['node$i:/var/lib/decentd', 'node$i-data:/var/lib/decentd/data'],
    secrets: [{source: node${i}_passphrase, target: passphrase},
              {source: node${i}_model_api_key, target: model_api_key}]},"
    volumes+="node$i: {}, node$i-data: {}, "
    secrets+="
  node${i}_passphrase: {file: '\${DECENTD_SECRETS}/node${i}_passphrase'},
  node${i}_model_api_key: {file: '\${DECENTD_SECRETS}/node${i}_model_api_key'},"
  done
  for name in $(stored_secrets); do secrets+=" $name: {file: '\${DECENTD_SECRETS}/$name'}"; done
  local ports=''
  [[ -z $gateway_port ]] || ports="'127.0.0.1:$gateway_port:8400'"
  services+=" alice: {ports: [$ports], secrets: [$(stored_secrets)]}"
  printf 'services: {%s}\nvolumes: {%s}\nsecrets: {%s}\n' "$services" "$volumes" "$secrets"
}

write_compose_files() {
  local i
  # compose.yaml requires the volume, also if the small model is not used.
  docker volume create "$model_volume" >/dev/null
  {
    printf '%s=%s\n' COMPOSE_PROJECT_NAME "$project" DECENTD_IMAGE "$image" \
      DECENTD_MODEL_IMAGE "$model_image" DECENTD_SECRETS "$dir/secrets" DECENTD_PORT "$port" \
      DECENTD_MODEL_NAME "${local_name-}" DECENTD_MODEL_FILE "${local_file-}" DECENTD_REVISION \
      "$(stat -c %y "$roster" "$dir"/secrets/*_model_api_key 2>/dev/null | cksum | tr ' ' -)"
    for i in 1 2 3 4; do echo "DECENTD_SECRET_$i=$(node_name "$i")_model_api_key"; done
  } >"$dir/compose.env"
  more_services >"$dir/compose.more.yaml"
}

# build_image LOG TAG DOCKER-BUILD-ARGUMENTS...
build_image() {
  local log=$1 tag=$2
  shift 2
  docker build --tag "$tag" "$@" >"$log" 2>&1 || fail_with_log "$log" "cannot build the image $tag"
}

# Builds the image of the nodes. Compiles decentd inside, or uses the programs from --bin.
build_node_image() {
  local log=$dir/logs/image.log
  if [[ -z $bin_dir ]]; then
    build_image "$log" "$image" --build-arg "JOBS=$jobs" --file "$root/deploy/Dockerfile" \
      --build-arg "DECENTD_COMMIT=${DECENTD_COMMIT:-$(git -C "$root" rev-parse --short=7 HEAD 2>/dev/null)}" \
      "$root"
    return
  fi
  local program files inputs=("$root"/deploy/{Dockerfile*,deps.sh,examples/*} "$root/debian/copyright") digest
  for program in decentd decentctl; do
    inputs+=("$(find_program "$program")") || fail "$program is not in $bin_dir"
  done
  digest=$(docker image inspect --format '{{.Id}}' "$base_image" | cat - "${inputs[@]}" | cksum)
  [[ $(docker image inspect --format '{{.Config.Labels.inputs}}' "$image" 2>&1) != "$digest" ]] ||
    return 0
  files=$(mktemp -d)
  for program in decentd decentctl; do
    # Without debugging symbols, which are most of the size.
    strip -o "$files/$program" "$(find_program "$program")" 2>/dev/null ||
      cp "$(find_program "$program")" "$files/"
  done
  cp -r "$root/deploy/examples" "$files/"
  build_image "$log" decentd-runtime --target runtime --file "$root/deploy/Dockerfile" "$root"
  build_image "$log" "$image" --build-arg RUNTIME=decentd-runtime --label "inputs=$digest" \
    --file "$root/deploy/Dockerfile.bin" "$files"
  rm -r "$files"
}

# Sets download_run: the arguments that give a container this machine's settings of pip, Hugging Face,
# proxies and certificate authorities.
download_arguments() {
  download_run=()
  local name authority
  for name in $(compgen -e); do
    case $name in
      PIP_CERT | PIP_CACHE_DIR | PIP_CONFIG_FILE | PIP_LOG | PIP_TARGET | PIP_PREFIX | \
        HF_HUB_CACHE) ;;
      PIP_* | HF_ENDPOINT | HF_HUB_* | [Hh][Tt][Tt][Pp]*_[Pp][Rr][Oo][Xx][Yy] | \
        [Nn][Oo]_[Pp][Rr][Oo][Xx][Yy])
        download_run+=(--env "$name") ;;
    esac
  done
  [[ ! -d ${PIP_FIND_LINKS-} ]] || download_run+=(--volume "$PIP_FIND_LINKS:$PIP_FIND_LINKS:ro")
  for name in /etc/pip.conf "${PIP_CONFIG_FILE-}"; do
    [[ ! -f $name ]] || download_run+=(--volume "$name:/etc/pip.conf:ro")
  done
  for authority in "${PIP_CERT-}" "${SSL_CERT_FILE-}" "${REQUESTS_CA_BUNDLE-}"; do
    [[ -f $authority ]] || continue
    download_run+=(--volume "$(readlink -f "$authority"):$ca_in_container:ro"
      --env "PIP_CERT=$ca_in_container" --env "SSL_CERT_FILE=$ca_in_container")
    break
  done
}

# Installs the model server and the weights in a volume that all councils share.
install_small_model() {
  local log=$dir/logs/model-install.log
  build_image "$log" "$model_image" "$root/deploy/models"
  local in_volume=(docker run --rm -i --volume "$model_volume:/model")
  # Copies the model of decentctl up, and its server if that has the image's version of Python. The
  # installation below checks the copy.
  local copies=("$local_file")
  [[ $(readlink -f "$model_dir/venv/bin/python") != /usr/bin/python3.11 ]] || copies+=(venv)
  if [[ -e $model_dir/$local_file ]] &&
    ! "${in_volume[@]}" "$model_image" test -e "/model/$local_file"; then
    say "copying the model from $model_dir"
    tar -C "$model_dir" -c "${copies[@]}" | "${in_volume[@]}" --network none "$model_image" \
      sh -c 'cd /model && mkdir -p copy && tar -C copy -x && mv -n copy/* .; rm -r copy' >"$log" 2>&1 ||
      say "the copy failed; downloading instead"
  fi
  download_arguments
  # Uses the machine's network, because its proxy can be on loopback.
  "${in_volume[@]}" --network host "${download_run[@]}" "$model_image" \
    ./install_small_model.sh /model "$local_size" 2>&1 >/dev/null | tee "$log" | sed -n 's/^install_small_model: /      /p'
  [[ ${PIPESTATUS[0]} == 0 ]] || fail_with_log "$log" "cannot install the small model." \
    "To use your own model server: deploy/compose up NAME@URL ..." \
    "To use fixed replies:         deploy/compose up --scripted"
}

# The node receives only the SHA-256 of the API key.
make_api_key() {
  local key=$dir/secrets/api_key digests=$dir/secrets/api_keys
  [[ -s $key ]] || (umask 077 && head -c 32 /dev/urandom | od -An -v -tx1 | tr -d ' \n' >"$key")
  [[ -s $digests ]] || {
    printf '# SHA-256 of each API key. The node reads this file when it starts.\n'
    tr -d '\n' <"$key" | sha256sum | cut -d ' ' -f 1
  } >"$digests"
  chmod 644 "$digests"
}

# Tests the models, and creates or changes the files of the nodes. Sets nodes, and for a local model
# local_size, local_name and local_file.
set_up_council() {
  if ((${#models[@]} == 0)) && ! council_exists; then # as decentctl up
    models=(local/360m{,,,})
    [[ -z ${DECENTD_MODEL_DIR-} || ! -e $model_dir/model.gguf ]] || models=(local/135m{,,,})
  fi
  local run=() name i result count label=volume-label=com.docker.compose
  count=$(nodes_with_volumes)
  for ((i = 1; i <= count || i <= ${#models[@]} + ${#evaluators[@]}; i++)); do
    name=$(node_name "$i")
    run+=(--mount "src=${project}_$name,dst=/nodes/node$i,$label.project=$project,$label.volume=$name")
    if docker volume inspect "${project}_$name-data" >/dev/null 2>&1; then
      run+=(--mount "src=${project}_$name-data,dst=/data/node$i,readonly")
    fi
  done
  for name in $(compgen -e); do
    case $name in
      *_API_KEY | DECENTD_API_KEY_* | *_BASE_URL | *_API_BASE | OLLAMA_HOST | ANTHROPIC_WORKSPACE_ID)
        run+=(--env "$name")
        ;;
      DECENTD_MODELS | DECENTD_BUDGET | DECENTD_RULE | DECENTD_EVALUATORS)
        [[ -z ${!name} ]] || say "warning: this command ignores the variable $name; see its options in --help" >&2
        ;;
    esac
  done
  mkdir -p "$dir/secrets"
  chmod 700 "$dir/secrets"
  result=$(docker run --rm --user 0 --read-only --cap-drop ALL --cap-add CHOWN \
    --cap-add DAC_OVERRIDE --workdir / --add-host host.docker.internal:host-gateway \
    --volume "$dir:/council" "${run[@]}" "$image" \
    decentctl setup-containers --secrets --port "$port" "${options[@]}" "${evaluators[@]}" \
    -- "${models[@]}") ||
    fail "cannot set up the council; the reason is above. /council is $dir."
  read -r nodes local_size local_name local_file <<<"$result"
  make_api_key
  give_key_to_stored_client
  write_compose_files
  printf '%s=%s\n' port "$port" gateway_port "$gateway_port" bin_dir "$bin_dir" jobs "$jobs" \
    >"$dir/settings.next"
  mv "$dir/settings.next" "$dir/settings"
}

# Prints the id of a service's container. Both versions of compose set these labels.
container_of() {
  docker ps --all --quiet --filter "label=com.docker.compose.project=$project" \
    --filter "label=com.docker.compose.service=$1" --filter label=com.docker.compose.oneoff=False
}

# wait_for SECONDS SERVICE PROBLEM COMMAND...: waits until the command succeeds for the container.
# Fails with PROBLEM after a timeout, or if the container stops.
wait_for() {
  local deadline=$((SECONDS + $1)) service=$2 problem=$3 id
  shift 3
  id=$(container_of "$service")
  until "$@" "$id" >/dev/null 2>&1; do
    if ((SECONDS >= deadline)) ||
      [[ $(docker inspect --format '{{.State.Status}}' "$id" 2>&1) != running ]]; then
      docker logs --tail 25 "$id" >"$dir/logs/$service.log" 2>&1 || true
      fail_with_log "$dir/logs/$service.log" "$service $problem"
    fi
    sleep 0.2
  done
}

model_is_ready() {
  docker exec "$1" /model/venv/bin/python -c \
    'import small_model_server as s; assert s.is_ready("http://127.0.0.1:8080")'
}

reaches_all() {
  local health
  health=$(docker exec "$1" decentd --health --config /var/lib/decentd/node.yaml) &&
    [[ $health == *" $nodes of $nodes nodes reachable"* ]]
}

start_council() {
  local log=$dir/logs/compose.log i name names=()
  for ((i = 1; i <= nodes; i++)); do names+=("$(node_name "$i")"); done
  [[ -n $local_size ]] || container_of model | xargs -r docker rm --force >/dev/null
  compose up --detach --no-build --remove-orphans "${names[@]}" ${local_size:+model} >"$log" 2>&1 ||
    fail_with_log "$log" "docker-compose cannot start the containers"
  for name in "${names[@]}"; do
    wait_for 60 "$name" "does not vote, or does not reach all $nodes nodes" reaches_all
  done
  [[ -z $local_size ]] || wait_for 120 model "was not ready within 120 s" model_is_ready
  docker logs "$(container_of alice)" >"$first_log" 2>&1
}

show_status() {
  compose ps
  echo
  "${decentctl[@]}" status --config "$client_config" || true
  echo
  "${decentctl[@]}" rounds ls --config "$client_config" || true
}

# Deletes only the files of these scripts, because $dir can contain others.
remove_files() {
  if has_any complete unfinished secrets/alice_passphrase; then
    rm -rf "${dir:?}"/{secrets,client,roster.yaml,roster.applied,roster.hooks,names,complete,unfinished} \
      "$dir"/{roster.yaml.earlier,key_receivers} "$dir"/rounds/*.bundle
  fi
  rm -f "$dir"/{compose.env,compose.more.yaml}
  remove_leftovers
}
