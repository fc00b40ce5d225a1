# Only the form of it. Make it with values that are in no file (docs/operate/SERVICE.md); a pod is shown
# the passphrase of its own name and no other.
apiVersion: v1
kind: Secret
metadata:
  name: decentd
  labels: {app: decentd}
type: Opaque
stringData:
  decentd-0: change me
  decentd-1: change me
  decentd-2: change me
  decentd-3: change me
  model_api_key: change me
