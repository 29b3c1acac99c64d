apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "log-collector.name" . }}
  labels: {{- include "log-collector.selector" . | nindent 4 }}
data:
  settings: |
    pattern='{{ .Values.pattern }}'
    pause={{ .Values.pauseSeconds }}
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
        tail -c "+$((from + 1))" "$log" | head -c "$((to - from))" | grep -F "$pattern"{{ if .Values.asksApi }} | sh /etc/collector/label.sh "$log"{{ end }} >> /state/gathered
        echo "$to" > "$position"
      done
      sleep "$pause"
    done
  {{- if .Values.asksApi }}
  label.sh: |
    account=/var/run/secrets/kubernetes.io/serviceaccount
    container=$(basename "$1" -json.log)
    ask() {
      link=$(basename /links/*-"$container".log)
      pod=${link%%_*} rest=${link#*_}
      namespace=${rest%%_*}
      curl -sSf -m 10 --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" -o /tmp/pod \
        "https://kubernetes.default.svc/api/v1/namespaces/$namespace/pods/$pod"
    }
    while read -r line; do
      # A container may print before its link is there.
      for _ in $(seq 10); do ask && break; : > /tmp/pod; sleep 1; done
      echo "$namespace/$pod $(tr -d ' \n' < /tmp/pod | sed -n 's/.*"labels":\({[^}]*}\).*/\1/p') $line"
    done
  {{- end }}
