apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "redis.name" . }}-configuration
  labels: {{- include "redis.labels" . | nindent 4 }}
data:
  redis.conf: |
    dir /data
    appendonly yes
    appendfsync always
    save ""
    maxmemory {{ .Values.maxmemory }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "redis.name" . }}-scripts
  labels: {{- include "redis.labels" . | nindent 4 }}
data:
  start.sh: |
    #!/bin/sh
    [ -f /etc/redis/redis.conf ] || cp /configuration/redis.conf /etc/redis/redis.conf
    exec redis-server /etc/redis/redis.conf --requirepass "$(cat /secrets/redis-password)"
  ping.sh: |
    #!/bin/sh
    export REDISCLI_AUTH="$(cat /secrets/redis-password)"
    [ "$(timeout "$1" redis-cli -h localhost ping)" = PONG ]
