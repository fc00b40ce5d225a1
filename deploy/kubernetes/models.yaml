# The connections to the models. At each run, `up` adds the ports of their URLs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: decentd-models
  labels: {app: decentd}
spec:
  podSelector:
    matchLabels: {app: decentd}
  policyTypes: [Egress]
  egress:
    - ports: [{port: 443}]
    # A policy sees the port of the server's pod, which can differ from that of its Service.
    - to: [{namespaceSelector: {}, podSelector: {matchLabels: {decentd/model: "true"}}}]
