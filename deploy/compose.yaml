# Four nodes on one machine, each in its own container, and the server of the small model.
# deploy/compose creates and starts them. It also writes compose.env, with which the commands of
# Compose v2 and docker-compose 1.29 work:
#
#   docker-compose --env-file ~/.local/share/decentd/compose/compose.env -f deploy/compose.yaml ps

x-node: &node
  extends: {file: compose.base.yaml, service: node}

services:
  alice:
    <<: *node
    volumes: ["alice:/var/lib/decentd", "alice-data:/var/lib/decentd/data"]
    secrets:
      - {source: alice_passphrase, target: passphrase}
      - {source: alice_model_api_key, target: model_api_key}
      - api_keys
    # The HTTP API has no TLS here, so only this machine can connect.
    ports: ["127.0.0.1:${DECENTD_PORT:-8400}:8400"]
  bob:
    <<: *node
    volumes: ["bob:/var/lib/decentd", "bob-data:/var/lib/decentd/data"]
    secrets:
      - {source: bob_passphrase, target: passphrase}
      - {source: bob_model_api_key, target: model_api_key}
  carol:
    <<: *node
    volumes: ["carol:/var/lib/decentd", "carol-data:/var/lib/decentd/data"]
    secrets:
      - {source: carol_passphrase, target: passphrase}
      - {source: carol_model_api_key, target: model_api_key}
  dave:
    <<: *node
    volumes: ["dave:/var/lib/decentd", "dave-data:/var/lib/decentd/data"]
    secrets:
      - {source: dave_passphrase, target: passphrase}
      - {source: dave_model_api_key, target: model_api_key}

  # Starts only if the nodes use it. The volume contains the server and the weights.
  model:
    extends: {file: compose.base.yaml, service: confined}
    image: ${DECENTD_MODEL_IMAGE:-decentd-small-model}
    profiles: [small-model]
    volumes: ["model:/model:ro"]
    tmpfs: [/tmp]
    mem_limit: 6g  # for the largest size
    command: [/model/venv/bin/python, small_model_server.py, --host, 0.0.0.0, --port, "8080",
              --model, "/model/${DECENTD_MODEL_FILE:-model.gguf}",
              --alias, "${DECENTD_MODEL_NAME:-smollm2}"]

networks:
  council:

# Two for each node: one for key, configuration and roster, and one for the database
# (deploy/Dockerfile).
volumes:
  alice:
  alice-data:
  bob:
  bob-data:
  carol:
  carol-data:
  dave:
  dave-data:
  # Shared by all councils on this machine. deploy/compose creates it and never deletes it.
  model: {external: true, name: decentd-small-model}

# deploy/compose creates these files. Only the user in the containers can read them.
secrets:
  alice_passphrase: {file: "${DECENTD_SECRETS:-./secrets}/alice_passphrase"}
  bob_passphrase: {file: "${DECENTD_SECRETS:-./secrets}/bob_passphrase"}
  carol_passphrase: {file: "${DECENTD_SECRETS:-./secrets}/carol_passphrase"}
  dave_passphrase: {file: "${DECENTD_SECRETS:-./secrets}/dave_passphrase"}
  # The default is for a compose.env whose members share one key.
  alice_model_api_key: {file: "${DECENTD_SECRETS:-./secrets}/${DECENTD_SECRET_1:-model_api_key}"}
  bob_model_api_key: {file: "${DECENTD_SECRETS:-./secrets}/${DECENTD_SECRET_2:-model_api_key}"}
  carol_model_api_key: {file: "${DECENTD_SECRETS:-./secrets}/${DECENTD_SECRET_3:-model_api_key}"}
  dave_model_api_key: {file: "${DECENTD_SECRETS:-./secrets}/${DECENTD_SECRET_4:-model_api_key}"}
  # The SHA-256 of each API key, one per line. The containers do not have the key itself.
  api_keys: {file: "${DECENTD_SECRETS:-./secrets}/api_keys"}
