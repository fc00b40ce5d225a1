# The nodes. `up` sets their number, the image and the annotations.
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
  # Concurrently, because a pod is ready only with a quorum.
  podManagementPolicy: Parallel
  # A rolling update would delete a pod while another is down, so `up` replaces the pods.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  template:
    metadata:
      labels: {app: decentd}
      annotations:
        decentd/revision: "REVISION"
        decentd/epoch: "EPOCH"
        kubectl.kubernetes.io/default-container: decentd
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
        # the node's card at each, and waits for the roster. It mounts only this pod's values of the
        # Secrets. It copies them, because a node rejects a secret that its group can read.
        - name: identity
          image: decentd:0.14.0
          command:
            - /bin/sh
            - -euc
            - |
              trap 'exit 1' TERM
              given=/run/secrets/decentd address=$POD_NAME.council:7400
              name=$(cat $given/name)
              [ -z "${MEMBER-}" ] || name=$MEMBER address=$ADDRESS
              install -m 0400 $given/passphrase $given/model_api_key /run/decentd/
              if [ ! -e identity.key ]; then
                [ -s $given/models ] && roles=worker,evaluator || roles=witness
                rm -rf new
                decentctl init --dir new --name "$name" ${address:+--address "$address"} \
                  --roles $roles --family "$(cat $given/family)" --http-listen 127.0.0.1:8400 \
                  --passphrase-file /run/decentd/passphrase >/run/decentd/log 2>&1 ||
                  { cat /run/decentd/log; exit 1; }
                mv new/node.card new/identity.key .
              fi
              if [ ! -e client.key ]; then
                rm -rf new
                decentctl client init --dir new >/dev/null 2>&1
                mv new/client.key .
              fi
              rm -rf new
              ln -sf /usr/local/share/decentd/examples/scripted.yaml .
              sed "s/NODE_NAME/'$name'/; s|^roster:.*|roster: roster.yaml|" /etc/decentd/node.yaml |
                awk '/^[^ #]/ { models = /^models:/ } !models' | cat - $given/models >node.yaml
              decentctl card --dir .
              # Each node has a roster file of its own, which it replaces after an approved proposal.
              stored=/etc/decentd/roster
              [ -z "${MEMBER-}" ] || stored=.
              has() { grep -qsiwF "$1" $stored/roster.yaml; }
              epoch() { grep -s '^epoch:' $1/roster.yaml | grep -o '[0-9][0-9]*' | head -n 1 | grep . || echo 0; }
              key=$(decentctl key show identity.key)
              if has "$POD_NAME" && ! has "$key"; then
                echo "The roster lacks this pod's key. Run: deploy/kubernetes/up --accept-new-key $POD_NAME"
              fi
              until has "$name" && has "$key"; do sleep 3; done
              flock . true  # lets `decentctl join` finish
              if [ $stored != . ]; then
                mkdir -p roster.yaml.earlier
                find $stored -maxdepth 1 -name 'earlier-*' -exec cp -t roster.yaml.earlier {} +
                [ "$(epoch $stored)" -lt "$(epoch .)" ] || { cp $stored/roster.yaml next; mv next roster.yaml; }
                # The keys of all pods. An image before 0.13 rejects the setting.
                if [ -s $stored/own ] && ! grep -q '^  own:' node.yaml &&
                  decentctl config show | grep -q 'peers\.own'; then
                  sed -i "s/^peers:$/&\n  own: [$(paste -sd, $stored/own)]/" node.yaml
                fi
              fi
              echo "{nodes: ['127.0.0.1:8400'], key: client.key, roster: roster.yaml}" >client.yaml
          envFrom: [{configMapRef: {name: decentd-member, optional: true}}]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          volumeMounts:
            - {name: identity, mountPath: /var/lib/decentd}
            - {name: configuration, mountPath: /etc/decentd/node.yaml, subPath: node.yaml}
            - {name: run, mountPath: /run/decentd}
            - {name: roster, mountPath: /etc/decentd/roster, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/decentd/passphrase, subPathExpr: $(POD_NAME)}
            - {name: models, mountPath: /run/secrets/decentd/model_api_key, subPathExpr: $(POD_NAME).key}
            - {name: models, mountPath: /run/secrets/decentd/models, subPathExpr: $(POD_NAME).yaml}
            - {name: models, mountPath: /run/secrets/decentd/family, subPathExpr: $(POD_NAME).family}
            - {name: models, mountPath: /run/secrets/decentd/name, subPathExpr: $(POD_NAME).name}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # Decrypting the key needs 285 MiB. During a recovery, two containers can do this together.
          resources: &resources
            requests: {cpu: 100m, memory: 320Mi}
            limits: {memory: 640Mi}
      containers:
        - name: decentd
          image: decentd:0.14.0
          ports:
            - {name: peers, containerPort: 7400}
            - {name: http, containerPort: 8400}
          # For an Ingress: the SHA-256 of each API key, as lines of the Secret's value api_keys.
          env:
            - name: DECENTD_API_KEYS
              valueFrom: {secretKeyRef: {name: decentd, key: api_keys, optional: true}}
          volumeMounts:
            - {name: identity, mountPath: /var/lib/decentd}
            - {name: data, mountPath: /var/lib/decentd/data}
            - {name: roster, mountPath: /etc/decentd/roster, readOnly: true}
            - {name: run, mountPath: /run/decentd, readOnly: true}
          # No liveness probe: a restart does not help a node that lacks disk space or a quorum.
          readinessProbe:
            exec: {command: [decentd, --ready, --config, /var/lib/decentd/node.yaml]}
            periodSeconds: 5
            timeoutSeconds: 10
          securityContext: *confined
          resources: *resources
      volumes:
        - name: configuration
          configMap: {name: decentd}
        # Absent until it is made from the cards.
        - name: roster
          configMap: {name: decentd-roster, optional: true}
        - name: secrets
          secret: {secretName: decentd, defaultMode: 0440}
        - name: models
          secret: {secretName: decentd-models, defaultMode: 0440}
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
