# Values for the Helm chart kube-prometheus-stack on Troupe. See docs/operations/monitoring.md#run-prometheus-and-alertmanager.
#   helm install monitoring prometheus-community/kube-prometheus-stack -n monitoring --create-namespace -f THIS_FILE

# Troupe's components have no pods and no ports of their own. The scrape job below finds them through the API, with the
# job labels that the chart's rules and dashboards expect.
kubernetesServiceMonitors:
  enabled: false
prometheusOperator:
  kubeletService:
    enabled: false

# Troupe has neither, so their rules and dashboards would have no data.
kubeEtcd:
  enabled: false
coreDns:
  enabled: false

# Troupe serves the kube_* series that the chart uses. To run kube-state-metrics instead, enable it here and add
# kube-state-metrics to `exclude` below.
kubeStateMetrics:
  enabled: false

prometheus:
  additionalRulesForClusterRole:
    - nonResourceURLs: [/metrics/*]
      verbs: [get]
  prometheusSpec:
    additionalScrapeConfigs:
      - job_name: troupe
        honor_labels: true
        authorization:
          type: Bearer
          credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token
        tls_config:
          ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        http_sd_configs:
          # The chart runs its own node exporters, and finds applications through PodMonitors and ServiceMonitors.
          - url: https://kubernetes.default.svc/metrics/targets?exclude=node-exporter,kubernetes-pods
            authorization:
              type: Bearer
              credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token
            tls_config:
              ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
