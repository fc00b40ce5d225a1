# The folders that deploy/compose of release 31b3fe3 has created. Their alice reads her API keys from
# the secret gateway_keys, and their client has no key. Source this file; it uses the caller's $dir.
# shellcheck shell=bash disable=SC2154  # the files share variables

# Prints the names of the further secrets that alice's node.yaml needs.
stored_secrets() { [[ ! -e $dir/secrets/gateway_keys ]] || echo gateway_keys; }

# Prints the name of the secret with an API key that alice accepts.
api_key_secret() { if [[ -e $dir/secrets/gateway_key ]]; then echo gateway_key; else echo api_key; fi; }

give_key_to_stored_client() {
  local file=$dir/client/client.yaml
  [[ -e $dir/secrets/gateway_key ]] && ! grep -q '^api_key_file:' "$file" || return 0
  { cat "$file" && printf '\napi_key_file: ../secrets/gateway_key\n'; } >"$file.next"
  mv "$file.next" "$file"
}
