# Nodes reach each other and the cluster's names. models.yaml adds their models.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: decentd
  labels: {app: decentd}
spec:
  podSelector:
    matchLabels: {app: decentd}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {app: decentd}}}]
      ports: [{protocol: TCP, port: peers}]
    # The HTTP API, only for the Ingress controller. Set its namespace.
    # - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}]
    #   ports: [{protocol: TCP, port: http}]
  egress:
    - to: [{podSelector: {matchLabels: {app: decentd}}}]
      ports: [{protocol: TCP, port: 7400}]
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}]
