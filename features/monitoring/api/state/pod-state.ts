/** The `kube_pod_*` series. Pure. */
import type { Pod } from '../../../../schemas/meta/object.js';
import {
  created,
  oneOf,
  ownerSamples,
  type Quantities,
  resourceSamples,
  type Sample,
  secondsOf,
  stateKind,
  statusSamples,
} from './state-family.js';

type ContainerStatus = NonNullable<NonNullable<Pod['status']>['containerStatuses']>[number];
type Statuses = 'containerStatuses' | 'initContainerStatuses';

const PHASES = ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'];

const each =
  (read: (status: ContainerStatus) => number | undefined, list: Statuses = 'containerStatuses') =>
  (pod: Pod): Sample[] =>
    (pod.status?.[list] ?? []).flatMap((status): Sample[] => {
      const value = read(status);
      return value === undefined ? [] : [[value, { container: status.name }]];
    });

const reasons =
  (read: (status: ContainerStatus) => string | undefined, list: Statuses = 'containerStatuses') =>
  (pod: Pod): Sample[] =>
    (pod.status?.[list] ?? []).flatMap((status): Sample[] => {
      const reason = read(status);
      return reason ? [[1, { container: status.name, reason }]] : [];
    });

const resources = (part: 'requests' | 'limits') => (pod: Pod) =>
  pod.spec.containers.flatMap(({ name: container, resources: all }) =>
    resourceSamples(all?.[part] as Quantities | undefined, { container, node: pod.spec.nodeName ?? '' }),
  );

function info({ metadata, spec, status }: Pod): Sample[] {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  const labels = {
    host_ip: status?.hostIP ?? '',
    pod_ip: status?.podIP ?? '',
    node: spec.nodeName ?? '',
    created_by_kind: owner?.kind ?? '',
    created_by_name: owner?.name ?? '',
    priority_class: spec.priorityClassName ?? '',
    host_network: String(spec.hostNetwork ?? false),
  };
  return [[1, labels]];
}

function unschedulable({ status }: Pod): number | undefined {
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  return scheduled?.status === 'False' && scheduled.reason !== 'SchedulingGated' ? 1 : undefined;
}

function statusReason({ status }: Pod): Sample[] {
  const isGated = status?.conditions?.some(({ reason }) => reason === 'SchedulingGated');
  const reason = status?.reason ?? (isGated ? 'SchedulingGated' : undefined);
  return reason ? [[1, { reason }]] : [];
}

export const podState = stateKind<Pod>({ type: 'pods', prefix: 'kube_pod', nameLabel: 'pod', hasUid: true }, [
  ['info', 'Information about the pod. Always 1.', info],
  ['owner', "The pod's owners. Always 1.", ownerSamples],
  ['created', 'Creation time, in Unix seconds.', created],
  ['start_time', 'Start time, in Unix seconds.', ({ status }) => secondsOf(status?.startTime)],
  [
    'deletion_timestamp',
    'The end of the grace period, in Unix seconds.',
    (pod) => secondsOf(pod.metadata.deletionTimestamp),
  ],
  ['status_phase', "The pod's phase.", ({ status }) => oneOf('phase', PHASES, status?.phase)],
  ['status_ready', 'Whether the pod is ready.', ({ status }) => statusSamples(status?.conditions, 'Ready')],
  [
    'status_scheduled',
    'Whether the pod has a node.',
    ({ status }) => statusSamples(status?.conditions, 'PodScheduled'),
  ],
  ['status_unschedulable', 'Present if no node fits the pod.', unschedulable],
  ['status_reason', "The reason for the pod's phase.", statusReason],
  [
    'container_info',
    "The container's image. Always 1.",
    ({ spec }) => spec.containers.map(({ name, image = '' }) => [1, { container: name, image, image_spec: image }]),
  ],
  ['container_resource_requests', "The container's resource requests.", resources('requests')],
  ['container_resource_limits', "The container's resource limits.", resources('limits')],
  ['container_status_ready', 'Whether the container is ready.', each(({ ready }) => Number(ready))],
  ['container_status_running', 'Whether the container is running.', each(({ state }) => Number(!!state?.running))],
  ['container_status_waiting', 'Whether the container is waiting.', each(({ state }) => Number(!!state?.waiting))],
  ['container_status_restarts_total', 'Restarts of the container.', each(({ restartCount }) => restartCount)],
  ['container_status_waiting_reason', 'Why the container is waiting.', reasons(({ state }) => state?.waiting?.reason)],
  [
    'container_status_terminated_reason',
    'Why the container terminated.',
    reasons(({ state }) => state?.terminated?.reason),
  ],
  [
    'container_status_last_terminated_reason',
    "Why the container's previous run terminated.",
    reasons(({ lastState }) => lastState?.terminated?.reason),
  ],
  [
    'container_status_last_terminated_exitcode',
    "The exit code of the container's previous run.",
    each(({ lastState }) => lastState?.terminated?.exitCode),
  ],
  [
    'container_status_last_terminated_timestamp',
    "When the container's previous run terminated, in Unix seconds.",
    each(({ lastState }) => secondsOf(lastState?.terminated?.finishedAt)),
  ],
  [
    'init_container_status_restarts_total',
    'Restarts of the init container.',
    each(({ restartCount }) => restartCount, 'initContainerStatuses'),
  ],
  [
    'init_container_status_waiting_reason',
    'Why the init container is waiting.',
    reasons(({ state }) => state?.waiting?.reason, 'initContainerStatuses'),
  ],
]);
