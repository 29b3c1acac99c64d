/**
 * Chooses the pods to preempt for a critical pod, as the kubelet does: as few as possible, and among those the ones
 * with the smallest requests. Pure.
 */
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import { podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import { qosClassOf } from '../../schemas/kinds/pod/pod-qos.js';
import type { Pod } from '../../schemas/meta/object.js';

/** The missing amount of one resource. */
export interface Shortfall {
  readonly name: string;
  readonly amount: number;
}

const needOf = ({ spec }: Pod, name: string): number => (name === 'pods' ? 1 : (podRequests(spec)[name] ?? 0));

/**
 * Returns undefined if even preempting all candidates is not enough. `pods` are the pods that hold resources on the
 * node.
 */
export function podsToPreempt(newcomer: Pod, pods: readonly Pod[], lacks: readonly Shortfall[]): Pod[] | undefined {
  const weaker = pods.filter((pod) => isWeaker(pod, newcomer));
  if (remainingShortfalls(lacks, weaker).length > 0) return undefined;
  const [idle, burstable, guaranteed] = (['BestEffort', 'Burstable', 'Guaranteed'] as const).map((qos) =>
    weaker.filter((pod) => qosClassOf(pod) === qos),
  ) as [Pod[], Pod[], Pod[]];
  const last = nearest(guaranteed, remainingShortfalls(lacks, [...idle, ...burstable]));
  const second = nearest(burstable, remainingShortfalls(lacks, [...idle, ...last]));
  const first = nearest(idle, remainingShortfalls(lacks, [...second, ...last]));
  return [...first, ...second, ...last];
}

const isWeaker = (pod: Pod, newcomer: Pod): boolean =>
  (isCritical(newcomer) && !isCritical(pod)) || (newcomer.spec.priority ?? 0) > (pod.spec.priority ?? 0);

/** Returns the shortfalls that remain once these pods are gone. */
export function remainingShortfalls(lacks: readonly Shortfall[], pods: readonly Pod[]): Shortfall[] {
  const left = ({ name, amount }: Shortfall) => amount - pods.reduce((sum, pod) => sum + needOf(pod, name), 0);
  return lacks.map((lack) => ({ name: lack.name, amount: left(lack) })).filter(({ amount }) => amount > 0);
}

/** Greedily picks the pod that leaves the smallest remaining shortfall, until none is left. */
function nearest(candidates: readonly Pod[], wanted: readonly Shortfall[]): Pod[] {
  const left = [...candidates];
  const chosen: Pod[] = [];
  let lacks = wanted;
  while (lacks.length > 0 && left.length > 0) {
    let best = 0;
    for (let i = 1; i < left.length; i++) if (isBetter(left[i]!, left[best]!, lacks)) best = i;
    const pod = left[best]!;
    left[best] = left.at(-1)!;
    left.pop();
    lacks = remainingShortfalls(lacks, [pod]);
    chosen.push(pod);
  }
  return chosen;
}

function isBetter(pod: Pod, best: Pod, lacks: readonly Shortfall[]): boolean {
  const [distance, min] = [distanceOf(pod, lacks), distanceOf(best, lacks)];
  return distance === min ? requestsLess(pod, best) : distance < min;
}

/** Each resource has the same weight, regardless of its magnitude. */
const distanceOf = (pod: Pod, lacks: readonly Shortfall[]): number =>
  lacks.reduce((sum, { name, amount }) => sum + (Math.max(0, amount - needOf(pod, name)) / amount) ** 2, 0);

function requestsLess(a: Pod, b: Pod): boolean {
  const memory = needOf(a, 'memory') - needOf(b, 'memory');
  return memory === 0 ? needOf(a, 'cpu') <= needOf(b, 'cpu') : memory < 0;
}
