/** Which pods a machine ends for one that it can't do without: the kubelet's choice. The fewest, and of these the ones that ask for least. Pure. */
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import { podNeeds } from '../../schemas/kinds/pod/pod-needs.js';
import { qosClassOf } from '../../schemas/kinds/pod/pod-qos.js';
import type { Pod } from '../../schemas/meta/object.js';

/** So much of a resource is lacking. */
export interface Lack {
  readonly name: string;
  readonly amount: number;
}

const needOf = ({ spec }: Pod, name: string): number => (name === 'pods' ? 1 : (podNeeds(spec)[name] ?? 0));

/** Undefined where even all of them would not do. `pods`: those that hold something here. */
export function podsToPreempt(newcomer: Pod, pods: readonly Pod[], lacks: readonly Lack[]): Pod[] | undefined {
  const weaker = pods.filter((pod) => isWeaker(pod, newcomer));
  if (without(lacks, weaker).length > 0) return undefined;
  const [idle, burstable, guaranteed] = (['BestEffort', 'Burstable', 'Guaranteed'] as const).map((qos) =>
    weaker.filter((pod) => qosClassOf(pod) === qos),
  ) as [Pod[], Pod[], Pod[]];
  const last = nearest(guaranteed, without(lacks, [...idle, ...burstable]));
  const second = nearest(burstable, without(lacks, [...idle, ...last]));
  const first = nearest(idle, without(lacks, [...second, ...last]));
  return [...first, ...second, ...last];
}

const isWeaker = (pod: Pod, newcomer: Pod): boolean =>
  (isCritical(newcomer) && !isCritical(pod)) || (newcomer.spec.priority ?? 0) > (pod.spec.priority ?? 0);

/** What is still lacking once these have gone. */
export function without(lacks: readonly Lack[], pods: readonly Pod[]): Lack[] {
  const left = ({ name, amount }: Lack) => amount - pods.reduce((sum, pod) => sum + needOf(pod, name), 0);
  return lacks.map((lack) => ({ name: lack.name, amount: left(lack) })).filter(({ amount }) => amount > 0);
}

/** One after the other, each time who brings it nearest to the end. */
function nearest(candidates: readonly Pod[], wanted: readonly Lack[]): Pod[] {
  const left = [...candidates];
  const chosen: Pod[] = [];
  let lacks = wanted;
  while (lacks.length > 0 && left.length > 0) {
    let best = 0;
    for (let i = 1; i < left.length; i++) if (isBetter(left[i]!, left[best]!, lacks)) best = i;
    const pod = left[best]!;
    left[best] = left.at(-1)!;
    left.pop();
    lacks = without(lacks, [pod]);
    chosen.push(pod);
  }
  return chosen;
}

function isBetter(pod: Pod, best: Pod, lacks: readonly Lack[]): boolean {
  const [distance, least] = [distanceOf(pod, lacks), distanceOf(best, lacks)];
  return distance === least ? asksForLess(pod, best) : distance < least;
}

/** Each resource counts alike, however much of it there is. */
const distanceOf = (pod: Pod, lacks: readonly Lack[]): number =>
  lacks.reduce((sum, { name, amount }) => sum + (Math.max(0, amount - needOf(pod, name)) / amount) ** 2, 0);

function asksForLess(a: Pod, b: Pod): boolean {
  const memory = needOf(a, 'memory') - needOf(b, 'memory');
  return memory === 0 ? needOf(a, 'cpu') <= needOf(b, 'cpu') : memory < 0;
}
