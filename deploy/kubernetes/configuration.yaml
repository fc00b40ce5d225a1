# Every node's node.yaml; the name is filled in at each start. Change the model here, then
#   kubectl rollout restart statefulset decentd
# The roster is a ConfigMap of its own, decentd-roster, made from the nodes' cards, as
# docs/operate/SERVICE.md has it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: decentd
  labels: {app: decentd}
data:
  node.yaml: |
    name: NODE_NAME
    identity_key: identity.key
    passphrase_file: /run/decentd/passphrase
    data_directory: data
    roster: /etc/decentd/roster/roster.yaml
    peers:
      listen: 0.0.0.0:7400
    # Loopback of the pod, which clients reach through kubectl port-forward. For an Ingress that
    # provides TLS, set listen: 0.0.0.0:8400, insecure: true and api_keys_env: DECENTD_API_KEYS, and
    # see the comments in service.yaml, networkpolicy.yaml and statefulset.yaml.
    http:
      listen: 127.0.0.1:8400
    models:
      answer:
        backend: openai
        url: https://api.example.org/v1
        model: some-model
        api_key_file: /run/decentd/model_api_key
        concurrency: 4
      judge:
        backend: openai
        url: https://api.example.org/v1
        model: some-model
        api_key_file: /run/decentd/model_api_key
        temperature: 0
        concurrency: 4
    log:
      format: json
