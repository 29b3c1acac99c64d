/**
 * Troupe's alert rules. Those that mean the same as one of kubernetes-mixin have its name, so that existing routes and
 * runbooks apply. Every selector names its job, because an application's pod can serve any series.
 */
import { EXPIRY_WARNING_MS } from '../../../schemas/findings/certificate-status.js';
import {
  type ProblemReason,
  problemReasons,
  type Severity as ProblemSeverity,
} from '../../../schemas/problems/problem.js';

export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: { readonly severity: Severity };
  readonly annotations: { readonly description: string };
}

export interface RuleFile {
  readonly groups: readonly { readonly name: string; readonly rules: readonly AlertRule[] }[];
}

type Severity = ProblemSeverity | 'info';

/** In a description, `<name>` stands for a label. */
function rule(alert: string, severity: Severity, duration: string, expr: string, text: string): AlertRule {
  const description = text.replaceAll(/<(\w+)>/g, '{{ $labels.$1 }}');
  return { alert, expr, ...(duration && { for: duration }), labels: { severity }, annotations: { description } };
}

const severityOf = (reason: ProblemReason): Severity => problemReasons[reason][1];

/** The rule for something that `troupe problems` also reports. Both have the same alert name and severity. */
function problemRule(reason: ProblemReason, duration: string, expr: string, text: string): AlertRule {
  return rule(problemReasons[reason][0], severityOf(reason), duration, expr, text);
}

const of =
  (job: string) =>
  (name: string, matchers = '') =>
    `${name}{job="${job}"${matchers && `,${matchers}`}}`;
const state = of('kube-state-metrics');
const kube = (name: string, matchers?: string) => state(`kube_${name}`, matchers);
const [api, host, kubelet, machine] = [of('apiserver'), of('troupe-host'), of('kubelet'), of('node-exporter')];

const waiting = (matchers: string) =>
  `{__name__=~"kube_pod_(init_)?container_status_waiting_reason",job="kube-state-metrics",${matchers}}`;
const crashLoop = (name: string) =>
  `max_over_time(${kube(`pod_${name}_status_waiting_reason`, 'reason="CrashLoopBackOff"')}[5m])`;
const hpa = (name: string, matchers?: string) => kube(`horizontalpodautoscaler_${name}`, matchers);
const isSteady = (series: string) => `changes(${kube(series)}[2m]) == 0`;
const uncordoned = `and on (node) ${kube('node_spec_unschedulable')} == 0`;
const volumesWithFreeFraction = (comparison: string): string =>
  `${kubelet('kubelet_volume_stats_available_bytes')} / ${kubelet('kubelet_volume_stats_capacity_bytes')} ${comparison} unless on (namespace, persistentvolumeclaim) (${kube('persistentvolumeclaim_access_mode', 'access_mode="ReadOnlyMany"')} or ${kube('persistentvolumeclaim_labels', 'label_excluded_from_alerts="true"')})`;
const skipped = 'troupe_skipped_items_total{job=~"apiserver|troupe-host|kubelet"}';
const fileSystems = 'fstype!~"tmpfs|overlay|squashfs|ramfs"';

// biome-ignore format: one rule per paragraph
const workloads = [
  problemRule('CrashLoop', '5m', `${crashLoop('container')} or ${crashLoop('init_container')}`,
    'Container <container> of pod <namespace>/<pod> keeps crashing. See `kubectl logs --previous`.'),
  problemRule('OOMKilled', '', `${kube('pod_container_status_last_terminated_reason', 'reason="OOMKilled"')} and ignoring (reason) time() - ${kube('pod_container_status_last_terminated_timestamp')} < 600`,
    'Container <container> of pod <namespace>/<pod> ran out of memory. Raise its limit.'),
  problemRule('ImagePullFailed', '10m', `max by (namespace, pod, container) (${waiting('reason!~"CrashLoopBackOff|PodInitializing"')})`,
    'Container <container> of pod <namespace>/<pod> cannot start. See `kubectl describe pod`.'),
  problemRule('Unschedulable', '5m', kube('pod_status_unschedulable'),
    'No node fits pod <namespace>/<pod>. See `troupe explain-placement`.'),
  problemRule('NotReady', '15m', `${kube('pod_status_ready', 'condition="false"')} == 1 and on (uid) ${kube('pod_status_phase', 'phase=~"Pending|Running|Unknown"')} == 1 unless on (uid) ${kube('pod_owner', 'owner_kind="Job"')}`,
    'Pod <namespace>/<pod> is not ready.'),
  problemRule('RolloutStuck', '5m', `${kube('deployment_status_condition', 'condition="Progressing",status="false"')} == 1`,
    'The rollout of Deployment <namespace>/<deployment> has passed its progress deadline.'),
  problemRule('CreateFailed', '15m', `${kube('deployment_spec_replicas')} > ${kube('deployment_status_replicas_available')} and ${isSteady('deployment_status_replicas_updated')}`,
    'Deployment <namespace>/<deployment> has fewer available pods than it should.'),
  rule('KubeStatefulSetReplicasMismatch', severityOf('CreateFailed'), '15m', `${kube('statefulset_replicas')} > ${kube('statefulset_status_replicas_ready')} and ${isSteady('statefulset_status_replicas_updated')}`,
    'StatefulSet <namespace>/<statefulset> has fewer ready pods than it should.'),
  rule('KubeDaemonSetRolloutStuck', 'warning', '15m', `${kube('daemonset_status_desired_number_scheduled')} > ${kube('daemonset_status_number_available')} and ${isSteady('daemonset_status_updated_number_scheduled')}`,
    'DaemonSet <namespace>/<daemonset> is not available on all of its nodes.'),
  problemRule('JobFailed', '1m', `${kube('job_failed', 'condition="true"')} == 1`,
    'Job <namespace>/<job_name> has failed. Delete it to clear this alert.'),
  problemRule('AutoscalerAtMaximum', '15m', `${hpa('status_current_replicas')} >= ${hpa('spec_max_replicas')} > ${hpa('spec_min_replicas')} and ignoring (condition, status) ${hpa('status_condition', 'condition="ScalingLimited",status="true"')} == 1`,
    'Autoscaler <namespace>/<horizontalpodautoscaler> needs more pods than its maximum.'),
  problemRule('AutoscalerFailing', '10m', `${hpa('status_condition', 'condition=~"ScalingActive|AbleToScale",status="false"')} == 1 unless on (namespace, horizontalpodautoscaler) (${hpa('status_condition', 'condition="AbleToScale",status="true"')} == 1 and on (namespace, horizontalpodautoscaler) ${hpa('status_current_replicas')} == 0)`,
    'Autoscaler <namespace>/<horizontalpodautoscaler> cannot read its metrics or its target.'),
  rule('KubePdbNotEnoughHealthyPods', 'warning', '15m', `${kube('poddisruptionbudget_status_desired_healthy')} > ${kube('poddisruptionbudget_status_current_healthy')}`,
    'PodDisruptionBudget <namespace>/<poddisruptionbudget> has too few healthy pods.'),
  rule('KubeQuotaFullyUsed', 'info', '15m', `${kube('resourcequota', 'type="used"')} >= ignoring (type) (${kube('resourcequota', 'type="hard"')} > 0)`,
    'Quota <namespace>/<resourcequota> has no <resource> left.'),
  problemRule('ClaimPending', '10m', `${kube('persistentvolumeclaim_status_phase', 'phase=~"Pending|Lost"')} == 1 unless on (namespace, persistentvolumeclaim) (${kube('persistentvolumeclaim_info', 'volumename=""')} and on (storageclass) ${kube('storageclass_info', 'volume_binding_mode="WaitForFirstConsumer"')})`,
    'Claim <namespace>/<persistentvolumeclaim> has no volume.'),
  problemRule('VolumeFillingUp', '15m', volumesWithFreeFraction('>= 0.03 < 0.1'),
    'The volume of claim <namespace>/<persistentvolumeclaim> has less than 10% free.'),
  problemRule('VolumeFull', '1m', volumesWithFreeFraction('< 0.03'),
    'The volume of claim <namespace>/<persistentvolumeclaim> has less than 3% free.'),
];

// biome-ignore format: one rule per paragraph
const nodes = [
  problemRule('NodeNotReady', '5m', `${kube('node_status_condition', 'condition="Ready",status="true"')} == 0 ${uncordoned}`,
    'Node <node> is not ready.'),
  rule('KubeNodeUnreachable', 'warning', '5m', `${kube('node_status_condition', 'condition="Ready",status="unknown"')} == 1 ${uncordoned}`,
    'Node <node> sends no heartbeats.'),
  problemRule('NodePressure', '5m', `${kube('node_status_condition', 'condition=~"(Memory|Disk|PID)Pressure",status="true"')} == 1 ${uncordoned}`,
    'Node <node> has <condition>, and may evict pods.'),
  rule('KubeNodeEviction', 'info', '', `increase(${kubelet('kubelet_evictions')}[15m]) > 0`,
    'Node <node> has evicted pods because of <eviction_signal>.'),
  rule('TroupeServiceRulesFailing', 'warning', '5m', `increase(${of('kube-proxy')('troupe_service_rules_failures_total')}[5m]) > 1.5`,
    'Node <node> cannot update its Service rules. See `troupe network`.'),
  rule('NodeFilesystemAlmostOutOfSpace', 'warning', '15m', `${machine('node_filesystem_avail_bytes', fileSystems)} / ${machine('node_filesystem_size_bytes')} < 0.05 and ${machine('node_filesystem_readonly')} == 0`,
    '<mountpoint> on node <node> has less than 5% free.'),
  rule('NodeMemoryHighUtilization', 'warning', '15m', `${machine('node_memory_MemAvailable_bytes')} / ${machine('node_memory_MemTotal_bytes')} < 0.1`,
    'Node <node> has less than 10% of its memory available.'),
];

// biome-ignore format: one rule per paragraph
const controlPlane = [
  rule('TargetDown', 'warning', '5m', 'up == 0',
    'Prometheus cannot scrape <job> at <instance>.'),
  rule('KubeAPIDown', 'critical', '5m', `absent(${api('up')} == 1)`,
    'Prometheus reaches no gateway.'),
  rule('KubeAPIErrorsHigh', 'critical', '10m', `sum(rate(${api('apiserver_request_total', 'code=~"5..",subresource!~"attach|exec|log|portforward|proxy"')}[5m])) / sum(rate(${api('apiserver_request_total')}[5m])) > 0.05`,
    'More than 5% of API requests fail.'),
  problemRule('APIServiceDown', '5m', `max by (name) (${api('aggregator_unavailable_apiservice')}) == 1`,
    'APIService <name> is unavailable.'),
  problemRule('ClusterCertificateExpiring', '', `${api('troupe_certificate_expiration_timestamp_seconds')} - time() < ${EXPIRY_WARNING_MS / 1000}`,
    'The <certificate> certificate of gateway <instance> expires within 30 days. See `troupe certs`.'),
  rule('TroupeHostLeaseLost', 'warning', '', `increase(${host('troupe_host_leases_lost_total')}[10m]) > 1.5`,
    'Host <instance> keeps losing its lease. It has too little CPU, or the disk under Redis is slow.'),
  rule('TroupeShardsUnowned', 'critical', '5m', `max by (type) (${host('troupe_shards')}) unless sum by (type) (${host('troupe_shards_owned')}) >= max by (type) (${host('troupe_shards')})`,
    'Some shards of <type> have no owner that can be scraped. See `troupe actors`.'),
  rule('TroupeCommitsSlow', 'warning', '10m', `histogram_quantile(0.9, rate(${host('troupe_commit_duration_seconds_bucket')}[5m])) > 0.5`,
    'The store takes more than half a second to commit the writes of host <instance>.'),
  rule('TroupeEventLoopSaturated', 'warning', '15m', 'rate(troupe_event_loop_busy_seconds_total{job=~"apiserver|troupe-host|kubelet"}[5m]) > 0.9',
    'The process of <job> at <instance> is busy more than 90% of the time.'),
  rule('TroupeControllerBacklog', 'warning', '15m', `histogram_quantile(0.9, rate(${of('kube-controller-manager')('workqueue_queue_duration_seconds_bucket')}[5m])) > 10`,
    'Keys wait more than 10 seconds for <name> on host <instance>.'),
  // The series begins with the first skip, which `increase` would miss.
  rule('TroupeItemsSkipped', 'warning', '', `increase(${skipped}[15m]) > 0 or (${skipped} unless last_over_time(${skipped}[1h] offset 15m))`,
    'The loop <loop> of <job> at <instance> has skipped an object. See `troupe problems`, or `skipped an item` in its log.'),
  rule('TroupeLogsDropped', 'warning', '', `increase(${kubelet('troupe_log_gaps_total', 'reason=~"rotated|damaged|disk-pressure"')}[10m]) > 0`,
    'Node <node> has lost log lines (<reason>). `troupe logs` shows the gaps.'),
  problemRule('LogSinkFailing', '5m', `${state('troupe_log_sink_ready')} == 0`,
    'LogSink <sink> does not deliver. See `kubectl describe logsink`.'),
  problemRule('LogSinkLagging', '10m', `${state('troupe_log_sink_lag_seconds')} > 120`,
    'LogSink <sink> is more than two minutes behind.'),
  problemRule('ClusterUnreachable', '5m', `${state('troupe_federation_member_status', 'status=~"Unreachable|NoAPI"')} == 1`,
    'Member <member> of the federation takes no changes (<status>). See `troupe federation status`.'),
  problemRule('ClusterHeld', '5m', `${state('troupe_federation_member_status', 'status="Held"')} == 1`,
    'Member <member> runs changes that the hub has lost. See `troupe federation status`.'),
  problemRule('RolloutHalted', '1m', `${state('troupe_placement_halted_rollouts')} > 0`,
    'A rollout of Placement <namespace>/<placement> has halted. See `troupe problems`.'),
];

export const alertRules = (): RuleFile => ({
  groups: [
    { name: 'troupe-workloads', rules: workloads },
    { name: 'troupe-nodes', rules: nodes },
    { name: 'troupe-control-plane', rules: controlPlane },
  ],
});
