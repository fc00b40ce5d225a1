# Four nodes. One cluster under one operator shows that it works and is one opinion: a council of
# several operators has each of them run a node of their own, with the same parts.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: decentd
  labels: {app: decentd}
spec:
  replicas: 4
  serviceName: council
  selector:
    matchLabels: {app: decentd}
  # At once, for none of them is ready before a quorum is there; updates go one by one all the same,
  # and wait until the node that was updated votes.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  template:
    metadata:
      labels: {app: decentd}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        # Only while the volume is new: later it would open the key to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          # One machine that fails should take one node with it.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: decentd}
      initContainers:
        # Makes the node's key at its first start, in its own volume, which it never leaves; prints
        # the node's card at each. A node reads no secret that its group may read too, as secrets of
        # pods with an fsGroup are, hence the copies.
        - name: identity
          image: decentd:0.5.0
          command:
            - /bin/sh
            - -euc
            - |
              install -m 0400 /run/secrets/decentd/passphrase /run/decentd/passphrase
              install -m 0400 /run/secrets/decentd/model_api_key /run/decentd/model_api_key
              if [ ! -e identity.key ]; then
                decentctl init --dir . --name "$POD_NAME" --address "$POD_NAME.council:7400" \
                  --passphrase-file /run/decentd/passphrase >/dev/null
              fi
              sed "s/NODE_NAME/$POD_NAME/" /etc/decentd/node.yaml >node.yaml
              decentctl card --dir .
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          volumeMounts:
            - {name: identity, mountPath: /var/lib/decentd}
            - {name: configuration, mountPath: /etc/decentd/node.yaml, subPath: node.yaml}
            - {name: run, mountPath: /run/decentd}
            - name: secrets
              mountPath: /run/secrets/decentd/passphrase
              subPathExpr: $(POD_NAME)
              readOnly: true
            - name: secrets
              mountPath: /run/secrets/decentd/model_api_key
              subPath: model_api_key
              readOnly: true
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: &resources
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
      containers:
        - name: decentd
          image: decentd:0.5.0
          ports:
            - {name: peers, containerPort: 7400}
            - {name: http, containerPort: 8400}
          # For an Ingress: the SHA-256 of each API key, as lines of the Secret's value api_keys.
          # env:
          #   - name: DECENTD_API_KEYS
          #     valueFrom: {secretKeyRef: {name: decentd, key: api_keys}}
          volumeMounts:
            - {name: identity, mountPath: /var/lib/decentd}
            - {name: data, mountPath: /var/lib/decentd/data}
            - {name: roster, mountPath: /etc/decentd/roster, readOnly: true}
            - {name: run, mountPath: /run/decentd, readOnly: true}
          # Ready: it runs and votes. No liveness probe: a node with a full disk, or one that sits
          # out, is no better after a restart, and one that ends is started again anyway.
          readinessProbe:
            exec: {command: [decentd, --health, --config, /var/lib/decentd/node.yaml]}
            periodSeconds: 5
            timeoutSeconds: 10
          securityContext: *confined
          resources: *resources
      volumes:
        - name: configuration
          configMap: {name: decentd}
        # Absent until it is made from the cards; until then the nodes end and are started again.
        - name: roster
          configMap: {name: decentd-roster, optional: true}
        - name: secrets
          secret: {secretName: decentd, defaultMode: 0440}
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
  # Key and configuration apart from the database: a lost database is noticed by what lies beside
  # the key. Neither is removed with the StatefulSet.
  volumeClaimTemplates:
    - metadata: {name: identity}
      spec:
        accessModes: [ReadWriteOncePod]
        resources: {requests: {storage: 64Mi}}
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOncePod]
        resources: {requests: {storage: 5Gi}}
