apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "log-collector.name" . }}
  labels: {{- include "log-collector.selector" . | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "log-collector.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "log-collector.selector" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      serviceAccountName: {{ include "log-collector.name" . }}
      hostNetwork: false
      dnsPolicy: ClusterFirst
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      containers:
        - name: collector
          image: {{ .Values.image }}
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
            {{- if .Values.asksApi }}
            - { name: links, mountPath: /links, readOnly: true }
            {{- end }}
      volumes:
        - name: config
          configMap: { name: {{ include "log-collector.name" . }} }
        - name: logs
          hostPath: { path: {{ .Values.logFolder }} }
        - name: state
          hostPath: { path: {{ .Values.stateFolder }}, type: DirectoryOrCreate }
        - name: node-name
          hostPath: { path: /etc/hostname, type: File }
        {{- if .Values.asksApi }}
        - name: links
          hostPath: { path: {{ .Values.linkFolder }} }
        {{- end }}
