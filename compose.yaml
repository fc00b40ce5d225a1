# A council of up to four models. The machine needs only Docker (docs/operate/COMPOSE.md):
#
#   cp .env.example .env      # and enter your models and keys
#   docker compose up -d
#   docker compose exec bob decentctl ask "Why is the sky blue?"

x-node: &node
  extends: {file: deploy/compose.base.yaml, service: node}
  pull_policy: never
  depends_on: {setup: {condition: service_completed_successfully}}
  # After a change of the node's settings or keys, setup writes to the pipe. The node then stops, and
  # Docker starts it again.
  command:
    - sh
    - -c
    - |
      test -p restart.pipe || mkfifo restart.pipe
      { read -r line && while kill 1; do sleep 1; done; } <>restart.pipe &
      cp -f node.yaml node.yaml.started
      exec decentd --config /var/lib/decentd/node.yaml

services:
  # Tests the models, fills the nodes' volumes, restarts the changed nodes, and ends. Only this
  # container receives all keys.
  setup:
    extends: {file: deploy/compose.base.yaml, service: node}
    build: {context: ., dockerfile: deploy/Dockerfile, args: [DECENTD_COMMIT, JOBS]}
    pull_policy: never
    command: [decentctl, setup-containers]
    restart: "no"
    healthcheck: {disable: true}
    user: "0"
    cap_add: [CHOWN, DAC_OVERRIDE]
    working_dir: /
    env_file: .env
    # The shell and --env-file override these settings, but no key.
    environment:
      DECENTD_MODELS: ${DECENTD_MODELS:?copy .env.example to .env, and enter your models}
      DECENTD_PORT: ${DECENTD_PORT:-}
      DECENTD_SPARE_PORT: ${DECENTD_SPARE_PORT:-}
      # If one of these is empty, the value of .env applies.
      OUTER_DECENTD_BUDGET: ${DECENTD_BUDGET:-}
      OUTER_DECENTD_RULE: ${DECENTD_RULE:-}
      # Setup only warns of these.
      OUTER_DECENTD_EVALUATORS: ${DECENTD_EVALUATORS:-}
      OUTER_COUNCIL_API_KEY: ${COUNCIL_API_KEY:-}
    volumes:
      # Setup only hashes this file, to notice whether its container is outdated.
      - ./.env:/dotenv:ro
      - common:/council
      - node1:/nodes/node1
      - node2:/nodes/node2
      - node3:/nodes/node3
      - node4:/nodes/node4
      - ledger:/ledger
      # The databases show which proposals the nodes have approved.
      - node1-data:/data/node1:ro
      - node2-data:/data/node2:ro
      - node3-data:/data/node3:ro
      - node4-data:/data/node4:ro

  alice:
    <<: *node
    volumes: ["node1:/var/lib/decentd", "node1-data:/var/lib/decentd/data", "ledger:/var/ledger"]
    # The HTTP API has no TLS here, so only this machine can connect.
    ports: ["127.0.0.1:${DECENTD_PORT:-8400}:8400"]
  bob:
    <<: *node
    volumes: ["node2:/var/lib/decentd", "node2-data:/var/lib/decentd/data", "ledger:/var/ledger"]
    # Docker chooses the other nodes' ports, and `docker compose port bob 8400` shows one.
    ports: ["127.0.0.1::8400"]
  carol:
    <<: *node
    volumes: ["node3:/var/lib/decentd", "node3-data:/var/lib/decentd/data", "ledger:/var/ledger"]
    ports: ["127.0.0.1::8400"]
  dave:
    <<: *node
    volumes: ["node4:/var/lib/decentd", "node4-data:/var/lib/decentd/data", "ledger:/var/ledger"]
    # With this variable, the node also accepts the API keys of alice.
    ports: ["127.0.0.1:${DECENTD_SPARE_PORT:-}:8400"]

networks:
  council:

volumes:
  common:
  ledger:  # the nodes' spending under DECENTD_BUDGET
  node1:
  node1-data:
  node2:
  node2-data:
  node3:
  node3-data:
  node4:
  node4-data:
