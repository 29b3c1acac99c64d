---
# Source: log-collector/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-log-collector
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/instance: shop
---
# Source: log-collector/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-log-collector
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/instance: shop
data:
  settings: |
    pattern='order of '
    pause=0.21
  collect.sh: |
    . /etc/collector/settings
    mkdir -p /state/positions /tmp/www && echo ok > /tmp/www/health && httpd -p 2020 -h /tmp/www
    trap 'ended=yes' TERM
    while [ -z "$ended" ]; do
      for log in /logs/*/*-json.log; do
        position=/state/positions/$(basename "$log")
        from=$(cat "$position" 2>/dev/null || echo 0)
        to=$(stat -c %s "$log" 2>/dev/null || echo 0)
        [ "$to" -gt "$from" ] || continue
        tail -c "+$((from + 1))" "$log" | head -c "$((to - from))" | grep -F "$pattern" >> /state/gathered
        echo "$to" > "$position"
      done
      sleep "$pause"
    done
---
# Source: log-collector/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shop-log-collector
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/instance: shop
rules:
  - apiGroups: ['']
    resources: [namespaces, pods]
    verbs: [get, list, watch]
---
# Source: log-collector/templates/access.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shop-log-collector
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/instance: shop
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shop-log-collector
subjects:
  - kind: ServiceAccount
    name: shop-log-collector
    namespace: log-collector
---
# Source: log-collector/templates/daemonset.yaml
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: shop-log-collector
  labels:
    app.kubernetes.io/name: log-collector
    app.kubernetes.io/instance: shop
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: log-collector
      app.kubernetes.io/instance: shop
  template:
    metadata:
      labels:
        app.kubernetes.io/name: log-collector
        app.kubernetes.io/instance: shop
      annotations:
        checksum/config: e6bc5d4bd201d056efe1d6711b8732b4857e7692418afe06def511ee1ed88011
    spec:
      serviceAccountName: shop-log-collector
      hostNetwork: false
      dnsPolicy: ClusterFirst
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      containers:
        - name: collector
          image: troupe/test-busybox:1
          command: [sh, /etc/collector/collect.sh]
          env:
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          ports:
            - { name: http, containerPort: 2020, protocol: TCP }
          livenessProbe:
            httpGet: { path: /health, port: http }
            timeoutSeconds: 20
          readinessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 1
            timeoutSeconds: 20
          volumeMounts:
            - { name: config, mountPath: /etc/collector }
            - { name: logs, mountPath: /logs, readOnly: true }
            - { name: state, mountPath: /state }
            - { name: node-name, mountPath: /etc/node-name, readOnly: true }
      volumes:
        - name: config
          configMap: { name: shop-log-collector }
        - name: logs
          hostPath: { path: /var/lib/docker/containers }
        - name: state
          hostPath: { path: /var/lib/log-collector, type: DirectoryOrCreate }
        - name: node-name
          hostPath: { path: /etc/hostname, type: File }
