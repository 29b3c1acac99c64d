/** Whether a Service can reach a pod, and if not, why. Pure. */
import type { EndpointSlice } from '../schemas/kinds/networking/endpoint-slice.js';
import { conditionOf } from '../schemas/meta/conditions.js';
import type { Condition, KubeObject, Pod, Service } from '../schemas/meta/object.js';
import { isTerminalPhase } from '../schemas/meta/pod-phase.js';
import { parseTime } from '../schemas/meta/time.js';
import { type Assessment, unknownBecause } from './assessment.js';
import { assessPod } from './pod-health.js';

export type ServicePort = NonNullable<NonNullable<Service['spec']>['ports']>[number];

export type ServiceReason =
  | 'Ready'
  | 'EndpointsNotReady'
  | 'ExternalName'
  | 'NoSelector'
  | 'NoPodMatches'
  | 'ScaledDown'
  | 'Starting'
  | 'Terminating'
  | 'PodsNotCreated'
  | 'NoPodReady'
  | 'PortNotNamed'
  | 'SiteOffline'
  | 'EndpointsOutdated';

export interface ServiceEvidence {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  /** The pods that the Service selects. */
  readonly pods: readonly Pod[];
  /** The workloads whose pods it would select. They matter only if it selects no pod. */
  readonly workloads?: readonly KubeObject[] | undefined;
  /** The nodes of sites that do not reach the control plane. Their pods probably still serve their site. */
  readonly offlineNodes?: ReadonlySet<string> | undefined;
  readonly nowMs: number;
}

export interface EndpointCount {
  readonly serving: 'all' | 'some' | 'none';
  readonly ready: number;
  readonly total: number;
}

/** As a Deployment's default progress deadline. */
const START_MS_MAX = 600_000;
/** A pod without a readiness probe is ready before its server listens. */
const WARM_UP_MS = 45_000;
/** Conditions have whole seconds, and a pod's first one may be written just after its containers have started. */
const CONDITION_LAG_MS = 2_000;

/** Counts the endpoints that have the port and are not terminating. Without `portName`, all of them count. */
function countEndpoints(slices: readonly EndpointSlice[], portName: string | undefined): EndpointCount {
  const relevant = slices.filter((slice) => portName === undefined || portNamesOf(slice).includes(portName));
  // A dual-stack Service lists each pod once per address family.
  const families = Array.from(Map.groupBy(relevant, ({ addressType }) => addressType).values(), (family) =>
    family.flatMap(endpointsOf),
  );
  const ready = Math.max(0, ...families.map((endpoints) => endpoints.filter(isReadyEndpoint).length));
  const total = Math.max(0, ...families.map(({ length }) => length));
  return { serving: ready === 0 ? 'none' : ready < total ? 'some' : 'all', ready, total };
}

const portNamesOf = ({ ports }: EndpointSlice): string[] =>
  (ports ?? []).flatMap(({ name, port }) => (port ? (name ?? '') : []));

type Endpoint = NonNullable<EndpointSlice['endpoints']>[number];

/** With `publishNotReadyAddresses`, a terminating endpoint is ready. */
const endpointsOf = ({ endpoints }: EndpointSlice): readonly Endpoint[] =>
  (endpoints ?? []).filter(({ conditions }) => !conditions?.terminating || conditions.ready === true);

const isReadyEndpoint = ({ conditions }: Endpoint): boolean => conditions?.ready !== false;

/** The count of the worst port of a Service that has `portCount` ports. If only some have endpoints, `some` serve. */
export function countEndpointsOfPorts(slices: readonly EndpointSlice[], portCount: number): EndpointCount {
  if (portCount === 0) return countEndpoints(slices, undefined);
  const counts = Array.from(new Set(slices.flatMap(portNamesOf)), (name) => countEndpoints(slices, name));
  const [worst = countEndpoints([], undefined)] = counts.toSorted((a, b) => a.ready - b.ready);
  return worst.serving === 'all' && counts.length < portCount ? { ...worst, serving: 'some' } : worst;
}

/** Without `port`, an endpoint with any port or none counts. */
export function assessService(evidence: ServiceEvidence, port?: ServicePort): Assessment<ServiceReason> {
  const { service, slices, nowMs } = evidence;
  if (service.spec?.type === 'ExternalName') return unknownBecause('missing', 'ExternalName');
  const pods = evidence.pods.filter(({ status }) => !isTerminalPhase(status?.phase));
  const { serving } = countEndpoints(slices, port && (port.name ?? ''));
  if (serving !== 'none') {
    const rollout = isWarmingUp(pods, nowMs) ? 'progressing' : 'done';
    return { serving, rollout, evidence: 'current', reason: serving === 'all' ? 'Ready' : 'EndpointsNotReady' };
  }
  if (Object.keys(service.spec?.selector ?? {}).length === 0) return down('NoSelector');
  if (pods.length === 0) return assessWithoutPods(evidence.workloads ?? []);
  const remaining = pods.filter(({ metadata }) => !metadata.deletionTimestamp);
  if (remaining.length === 0) return changing('Terminating');
  if (remaining.some(({ spec }) => evidence.offlineNodes?.has(spec.nodeName ?? '')))
    return unknownBecause('stale', 'SiteOffline');
  if (remaining.some((pod) => isStarting(pod, nowMs))) return changing('Starting');
  const ready = remaining.filter(isReadyPod);
  if (ready.length === 0) return down('NoPodReady', latestReadinessChange(remaining));
  if (port && !ready.some((pod) => hasTargetPort(pod, port))) return down('PortNotNamed');
  return unknownBecause('stale', 'EndpointsOutdated');
}

const down = (reason: ServiceReason, since?: string): Assessment<ServiceReason> => ({
  serving: 'none',
  rollout: 'done',
  evidence: 'current',
  reason,
  since,
});

const changing = (reason: ServiceReason): Assessment<ServiceReason> => ({ ...down(reason), rollout: 'progressing' });

function assessWithoutPods(workloads: readonly KubeObject[]): Assessment<ServiceReason> {
  if (workloads.length === 0) return down('NoPodMatches');
  const active = workloads.filter(wantsPods);
  if (active.length === 0) return { ...down('ScaledDown'), serving: 'off' };
  const failure = active
    .map(({ status }) => conditionOf<Condition>(status?.conditions, 'ReplicaFailure'))
    .find((condition) => condition?.status === 'True');
  if (!failure) return changing('Starting');
  return { ...down('PodsNotCreated', failure.lastTransitionTime ?? undefined), message: failure.message };
}

/** Jobs and CronJobs have pods only at times. */
function wantsPods({ kind, spec, status }: KubeObject): boolean {
  if (kind === 'DaemonSet') return status?.desiredNumberScheduled !== 0;
  return kind !== 'Job' && kind !== 'CronJob' && spec?.replicas !== 0;
}

const isReadyPod = (pod: Pod): boolean => assessPod(pod).serving === 'all';

const readinessChangeOf = (pod: Pod): string =>
  conditionOf(pod.status?.conditions, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp ?? '';

const latestReadinessChange = (pods: readonly Pod[]): string | undefined => pods.map(readinessChangeOf).sort().at(-1);

function isWarmingUp(pods: readonly Pod[], nowMs: number): boolean {
  const ready = pods.filter(isReadyPod);
  return ready.length > 0 && ready.every((pod) => nowMs - parseTime(readinessChangeOf(pod)) < WARM_UP_MS);
}

/** Whether the pod is on its way to its first readiness, and nothing has failed so far. */
function isStarting(pod: Pod, nowMs: number): boolean {
  const ageMs = nowMs - parseTime(pod.metadata.creationTimestamp);
  const hasRestarted = pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0);
  return assessPod(pod).rollout === 'progressing' && ageMs <= START_MS_MAX && !hasRestarted && !wasReady(pod);
}

function wasReady(pod: Pod): boolean {
  const starts = (pod.status?.containerStatuses ?? []).flatMap(({ state }) => state?.running?.startedAt ?? []);
  const lastStart = starts.sort().at(-1);
  return lastStart !== undefined && parseTime(readinessChangeOf(pod)) > parseTime(lastStart) + CONDITION_LAG_MS;
}

function hasTargetPort({ spec }: Pod, { targetPort, protocol = 'TCP' }: ServicePort): boolean {
  if (typeof targetPort !== 'string') return true;
  return [...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap(({ ports = [] }) => ports)
    .some((port) => port.name === targetPort && (port.protocol ?? 'TCP') === protocol);
}

/** Why a pod gets no traffic, in a word or a few. */
export function describeUnreadyPod({ status, metadata }: Pod): string {
  if (metadata.deletionTimestamp) return 'terminating';
  const waiting = status?.containerStatuses?.find(({ state }) => state?.waiting?.reason)?.state?.waiting?.reason;
  return waiting ?? (status?.phase === 'Running' ? 'readiness probe has not passed' : (status?.phase ?? 'Pending'));
}
