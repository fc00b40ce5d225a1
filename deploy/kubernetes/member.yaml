# Only for `up --name`: the links with other operators' nodes. Add their ports if these differ.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: decentd-member
  labels: {app: decentd}
spec:
  podSelector:
    matchLabels: {app: decentd}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: peers}]
  egress:
    - ports: [{port: 7400}]
