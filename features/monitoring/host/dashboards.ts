/** Troupe's Grafana dashboards. They need no recording rules. */
type Unit = 'short' | 'bytes' | 'Bps' | 's' | 'ops' | 'percentunit';
type Panel = readonly [title: string, unit: Unit, legend: string, query: string];

const STATE = 'job="kube-state-metrics"';
const HOST = 'job="troupe-host"';
const PROCESSES = 'job=~"apiserver|troupe-host|kubelet"';
const CONTAINERS = 'job="kubelet",container!=""';
const NAMESPACE = 'namespace="$namespace"';
const rate = (series: string): string => `rate(${series}[$__rate_interval])`;
const p99 = (name: string, matchers: string, by: string): string =>
  `histogram_quantile(0.99, sum by (le, ${by}) (${rate(`${name}_bucket{${matchers}}`)}))`;

// biome-ignore format: one panel per line
const CLUSTER: readonly Panel[] = [
  ['Ready nodes', 'short', 'ready', `sum(kube_node_status_condition{${STATE},condition="Ready",status="true"})`],
  ['Pods', 'short', '{{phase}}', `sum by (phase) (kube_pod_status_phase{${STATE}})`],
  ['Firing alerts', 'short', '{{alertname}}', 'count by (alertname) (ALERTS{alertstate="firing"})'],
  ['Container restarts per hour', 'short', '{{namespace}}', `sum by (namespace) (increase(kube_pod_container_status_restarts_total{${STATE}}[1h]))`],
  ['CPU cores by namespace', 'short', '{{namespace}}', `sum by (namespace) (${rate(`container_cpu_usage_seconds_total{${CONTAINERS}}`)})`],
  ['Memory by namespace', 'bytes', '{{namespace}}', `sum by (namespace) (container_memory_working_set_bytes{${CONTAINERS}})`],
  ['Node CPU', 'percentunit', '{{node}}', `1 - avg by (node) (${rate('node_cpu_seconds_total{job="node-exporter",mode="idle"}')})`],
  ['Node memory', 'percentunit', '{{node}}', '1 - node_memory_MemAvailable_bytes{job="node-exporter"} / node_memory_MemTotal_bytes{job="node-exporter"}'],
  ['Requested CPU', 'percentunit', '{{node}}', `sum by (node) (kube_pod_container_resource_requests{${STATE},resource="cpu"} and on (uid) kube_pod_status_phase{${STATE},phase=~"Pending|Running"} == 1) / sum by (node) (kube_node_status_allocatable{${STATE},resource="cpu"})`],
  ['Pod start, p99', 's', '{{node}}', p99('kubelet_pod_start_duration_seconds', 'job="kubelet"', 'node')],
];

// biome-ignore format: one panel per line
const WORKLOADS: readonly Panel[] = [
  ['CPU cores', 'short', '{{pod}}', `sum by (pod) (${rate(`container_cpu_usage_seconds_total{${CONTAINERS},${NAMESPACE}}`)})`],
  ['Throttled CPU periods', 'percentunit', '{{pod}}', `sum by (pod) (${rate(`container_cpu_cfs_throttled_periods_total{${CONTAINERS},${NAMESPACE}}`)}) / sum by (pod) (${rate(`container_cpu_cfs_periods_total{${CONTAINERS},${NAMESPACE}}`)})`],
  ['Memory', 'bytes', '{{pod}}', `sum by (pod) (container_memory_working_set_bytes{${CONTAINERS},${NAMESPACE}})`],
  ['Restarts', 'short', '{{pod}}', `sum by (pod) (kube_pod_container_status_restarts_total{${STATE},${NAMESPACE}})`],
  ['Received', 'Bps', '{{pod}}', `sum by (pod) (${rate(`container_network_receive_bytes_total{job="kubelet",${NAMESPACE}}`)})`],
  ['Sent', 'Bps', '{{pod}}', `sum by (pod) (${rate(`container_network_transmit_bytes_total{job="kubelet",${NAMESPACE}}`)})`],
  ['Available replicas', 'short', '{{deployment}}', `kube_deployment_status_replicas_available{${STATE},${NAMESPACE}}`],
  ['Volume usage', 'percentunit', '{{persistentvolumeclaim}}', `kubelet_volume_stats_used_bytes{job="kubelet",${NAMESPACE}} / kubelet_volume_stats_capacity_bytes{job="kubelet"}`],
];

// biome-ignore format: one panel per line
const CONTROL_PLANE: readonly Panel[] = [
  ['API requests', 'ops', '{{code}}', `sum by (code) (${rate('apiserver_request_total{job="apiserver"}')})`],
  ['API latency, p99', 's', '{{verb}}', p99('apiserver_request_sli_duration_seconds', 'job="apiserver"', 'verb')],
  ['Queued API requests', 'short', '{{priority_level}}', 'sum by (priority_level) (apiserver_flowcontrol_current_inqueue_requests{job="apiserver"})'],
  ['Commits', 'ops', '{{instance}}', rate(`troupe_commits_total{${HOST}}`)],
  ['Commit latency, p99', 's', '{{instance}}', p99('troupe_commit_duration_seconds', HOST, 'instance')],
  ['Pending requests', 'short', '{{instance}}', `troupe_pending_requests{${HOST}}`],
  ['Shards (multi-process clusters)', 'short', '{{instance}}', `sum by (instance) (troupe_shards_owned{${HOST}})`],
  ['Work queue depth', 'short', '{{name}}', 'topk(10, sum by (name) (workqueue_depth{job="kube-controller-manager"}))'],
  ['Pending pods', 'short', '{{queue}}', 'sum by (queue) (scheduler_pending_pods{job="kube-scheduler"})'],
  ['Scheduling attempts', 'ops', '{{result}}', `sum by (result) (${rate('scheduler_schedule_attempts_total{job="kube-scheduler"}')})`],
  ['Main thread busy', 'percentunit', '{{job}} {{instance}}', rate(`troupe_event_loop_busy_seconds_total{${PROCESSES}}`)],
  ['Process memory', 'bytes', '{{job}} {{instance}}', `process_resident_memory_bytes{${PROCESSES}}`],
];

const datasource = { type: 'prometheus', uid: '$datasource' };
const sourceVariable = { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' };
const namespaceVariable = {
  name: 'namespace',
  label: 'Namespace',
  type: 'query',
  datasource,
  query: `label_values(kube_namespace_status_phase{${STATE}}, namespace)`,
  refresh: 2,
  sort: 1,
};

function dashboard(uid: string, title: string, panels: readonly Panel[], variables: readonly object[] = []) {
  return {
    uid,
    title: `Troupe / ${title}`,
    tags: ['troupe'],
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    templating: { list: [sourceVariable, ...variables] },
    panels: panels.map(([name, unit, legendFormat, expr], index) => ({
      id: index + 1,
      type: 'timeseries',
      title: name,
      datasource,
      gridPos: { x: (index % 2) * 12, y: Math.floor(index / 2) * 8, w: 12, h: 8 },
      fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
      targets: [{ refId: 'A', datasource, expr, legendFormat }],
    })),
  };
}

export const dashboards = (): ReturnType<typeof dashboard>[] => [
  dashboard('troupe-cluster', 'Cluster', CLUSTER),
  dashboard('troupe-workloads', 'Workloads', WORKLOADS, [namespaceVariable]),
  dashboard('troupe-control-plane', 'Control plane', CONTROL_PLANE),
];
