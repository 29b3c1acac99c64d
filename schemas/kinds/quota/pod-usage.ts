/** The quota usage of pods. See https://kubernetes.io/docs/concepts/policy/resource-quotas/. */
import { isHugePages } from '../pod/pod-resource-defaults.js';
import { qosClassOf } from '../pod/pod-qos.js';
import type { Labels } from '../../meta/label-selector.js';
import type { Container, KubeObject, Pod, PodSpec } from '../../meta/object.js';
import { isTerminalPhase } from '../../meta/pod-phase.js';
import { compareQuantities, sumQuantities } from '../../meta/quantity.js';
import { parseTime } from '../../meta/time.js';
import type { Amounts, Usage } from './usage.js';
import { isSpare } from '../pod/spares.js';

type Which = 'requests' | 'limits';
type Sum = Record<string, string>;

const COMPUTE = ['cpu', 'memory', 'ephemeral-storage'];

function sumOf(lists: readonly (Amounts | undefined)[]): Sum {
  const names = new Set(lists.flatMap((list) => Object.keys(list ?? {})));
  const total: Sum = {};
  for (const name of names) total[name] = sumQuantities(lists.flatMap((list) => list?.[name] ?? []));
  return total;
}

function maximize(total: Sum, min: Amounts): void {
  for (const name in min)
    if (compareQuantities(total[name] ?? 0, min[name]!) < 0 || total[name] === undefined) total[name] = min[name]!;
}

const listOf = (holder: { resources?: object } | undefined, which: Which): Amounts | undefined =>
  (holder?.resources as Partial<Record<Which, Amounts>> | undefined)?.[which];

type AmountsOf = (container: Container) => Amounts | undefined;

/**
 * Returns the sum over containers and sidecars or, if larger, the peak of any init container plus the sidecars started
 * before it.
 */
function aggregate({ containers, initContainers = [] }: PodSpec, read: AmountsOf): Sum {
  const sidecars: (Amounts | undefined)[] = [];
  const peak: Sum = {};
  for (const container of initContainers) {
    const own = read(container);
    maximize(peak, sumOf([...sidecars, own]));
    if (container.restartPolicy === 'Always') sidecars.push(own);
  }
  const total = sumOf([...containers.map(read), ...sidecars]);
  maximize(total, peak);
  return total;
}

/**
 * Returns the largest of the containers' desired, allocated and actual totals, because during a resize the node may
 * still provide the old amount. An infeasible resize is not counted.
 */
export function heldOf({ spec, status }: Pod, which: Which): Sum {
  const isInfeasible = status?.conditions?.find(({ type }) => type === 'PodResizePending')?.reason === 'Infeasible';
  const desired: AmountsOf = (container) => (isInfeasible ? undefined : listOf(container, which));
  const total = aggregate(spec, desired);
  const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const statuses = new Map(all.flatMap((one) => (one.resources || one.allocatedResources ? [[one.name, one]] : [])));
  if (statuses.size === 0) return total;
  const allocated: AmountsOf = (container) =>
    (which === 'requests' && (statuses.get(container.name)?.allocatedResources as Amounts)) || desired(container);
  const actual: AmountsOf = (container) => listOf(statuses.get(container.name), which) ?? allocated(container);
  if (which === 'requests') maximize(total, aggregate(spec, allocated));
  maximize(total, aggregate(spec, actual));
  return total;
}

function totalOf(pod: Pod, which: Which): Sum {
  const { spec } = pod;
  const total = { ...heldOf(pod, which), ...listOf(spec, which) };
  const overhead = Object.entries((spec.overhead ?? {}) as Amounts);
  // Overhead is added to a limit only if the limit is set and not zero.
  const added = overhead.filter(([name]) => which === 'requests' || compareQuantities(total[name] ?? 0, 0) > 0);
  return sumOf([total, Object.fromEntries(added)]);
}

function amountsOf(pod: Pod): Amounts {
  const amounts: Sum = { pods: '1' };
  for (const [name, quantity] of Object.entries(totalOf(pod, 'requests'))) {
    if (COMPUTE.includes(name) || isHugePages(name)) amounts[name] = quantity;
    amounts[`requests.${name}`] = quantity;
  }
  const limits = totalOf(pod, 'limits');
  for (const name of COMPUTE) if (limits[name] !== undefined) amounts[`limits.${name}`] = limits[name];
  return amounts;
}

/** Whether the pod's affinity or anti-affinity refers to other namespaces. */
function hasCrossNamespaceAffinity({ affinity }: PodSpec): boolean {
  const rules = [affinity?.podAffinity, affinity?.podAntiAffinity];
  const terms = rules.flatMap((rule) => [
    ...(rule?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(rule?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
  return terms.some(({ namespaces, namespaceSelector }) => namespaces?.length || namespaceSelector);
}

function scopesOf(pod: Pod): Labels {
  const { activeDeadlineSeconds, priorityClassName } = pod.spec;
  return {
    [activeDeadlineSeconds === undefined ? 'NotTerminating' : 'Terminating']: '',
    [qosClassOf(pod) === 'BestEffort' ? 'BestEffort' : 'NotBestEffort']: '',
    ...(priorityClassName && { PriorityClass: priorityClassName }),
    ...(hasCrossNamespaceAffinity(pod.spec) && { CrossNamespacePodAffinity: '' }),
  };
}

/**
 * Returns when the pod stops consuming quota. A pod that is stuck past its deletion grace period no longer counts,
 * because its node may be lost.
 */
function usageEndOf({ metadata, status }: Pod): number {
  if (isTerminalPhase(status?.phase)) return 0;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata;
  return deletionTimestamp
    ? parseTime(deletionTimestamp) + deletionGracePeriodSeconds * 1000
    : Number.POSITIVE_INFINITY;
}

const stored: Amounts = { 'count/pods': '1' };

export function usageOfPod(object: KubeObject): Usage {
  const pod = object as Pod;
  const { namespace = '', uid } = pod.metadata;
  // Its primary is charged. A spare must not take the quota that a rollout needs.
  if (isSpare(pod.metadata)) return { namespace, uid, stored: {}, live: {}, endMs: usageEndOf(pod), scopes: [] };
  return { namespace, uid, stored, live: amountsOf(pod), endMs: usageEndOf(pod), scopes: [scopesOf(pod)] };
}
