/**
 * Selects the old pods that a DaemonSet's rolling update replaces next. Used only when no node lacks a pod or has too
 * many. Pure.
 */
import { AGENT_OUTDATED } from '../../../../schemas/kinds/core/outdated-node.js';
import type { DaemonSet } from '../../../../schemas/meta/object.js';
import type { NodePods } from './daemon-nodes.js';
import type { DaemonRules, PodChanges } from './daemon-upkeep.js';
import { isAvailable, type PodItem } from '../../pod-view.js';
import { scaled } from '../rollout-math.js';

export interface RolloutLimits {
  readonly surge: number;
  readonly unavailable: number;
}

/** `desired` is the number of nodes that should run a pod. Both percentages are rounded up. */
export function rolloutLimits({ spec: { updateStrategy } }: Pick<DaemonSet, 'spec'>, desired: number): RolloutLimits {
  const { maxSurge, maxUnavailable } = updateStrategy?.rollingUpdate ?? {};
  const surge = scaled(maxSurge, desired, true);
  const unavailable = scaled(maxUnavailable, desired, true);
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

interface Pair {
  readonly nodePods: NodePods;
  readonly newOne: PodItem | undefined;
  readonly oldOne: PodItem | undefined;
}

export function nextReplacements(
  nodePods: readonly NodePods[],
  { surge, unavailable }: RolloutLimits,
  rules: DaemonRules,
): PodChanges {
  const isUp = (pod: PodItem | undefined) => pod !== undefined && isAvailable(pod, rules.minReadySeconds, rules.nowMs);
  const pairs = nodePods
    .filter(({ pods, starts }) => starts || pods.length > 0)
    .map((nodePods): Pair => {
      const live = nodePods.pods.filter(({ terminating }) => !terminating);
      return { nodePods, newOne: live.find(rules.isNew), oldOne: live.find((pod) => !rules.isNew(pod)) };
    })
    .filter((pair) => !isLeftOut(pair) && !isOnOutdatedNode(pair))
    .sort((a, b) => (a.nodePods.node.name < b.nodePods.node.name ? -1 : 1));
  return surge === 0 ? rollWithoutSurge(pairs, unavailable, isUp, rules) : rollWithSurge(pairs, surge, isUp);
}

/**
 * Skips a node that became unreachable before its pod was replaced, so that it does not block the rollout. It is
 * updated when it returns. A node that became unreachable afterwards counts, because the new pod may be the cause.
 * A node in a site is also skipped if its old pod is already terminating, because its silence is noticed late.
 */
const isLeftOut = ({ nodePods: { node }, newOne, oldOne }: Pair) =>
  (oldOne !== undefined || node.site !== undefined) &&
  !newOne &&
  node.taints.some(({ key }) => key === 'node.kubernetes.io/unreachable');

/** An outdated node would get no new pod, so it keeps the old one until its upgrade. */
const isOnOutdatedNode = ({ nodePods: { node } }: Pair): boolean => node.conditions[AGENT_OUTDATED] === 'True';

type IsUp = (pod: PodItem | undefined) => boolean;

/**
 * Without surge: deletes all unavailable old pods, and available ones as far as the limit allows. The nodes then lack a
 * pod and get a new one. Pods that wait for images stay.
 */
function rollWithoutSurge(pairs: readonly Pair[], limit: number, isUp: IsUp, { pulls }: DaemonRules): PodChanges {
  const olds = pairs.flatMap(({ newOne, oldOne }) => (oldOne && !newOne ? [oldOne] : []));
  const down = pairs.filter(({ newOne, oldOne }) => (oldOne === undefined ? !isUp(newOne) : newOne !== undefined));
  const room = Math.max(0, limit - down.length - olds.filter((pod) => !isUp(pod)).length);
  const due = olds.filter((pod) => !pulls?.waiting.has(pod));
  return { create: [], remove: [...due.filter((pod) => !isUp(pod)), ...due.filter(isUp).slice(0, room)] };
}

/** With surge: creates new pods alongside the old ones, and deletes an old pod once its replacement is available. */
function rollWithSurge(pairs: readonly Pair[], limit: number, isUp: IsUp): PodChanges {
  const unpaired = pairs.filter(({ newOne, oldOne }) => oldOne && !newOne);
  const [staying, leaving] = [
    unpaired.filter(({ nodePods }) => nodePods.starts),
    unpaired.filter(({ nodePods }) => !nodePods.starts),
  ];
  const both = pairs.filter(({ newOne, oldOne }) => newOne && oldOne);
  const inProgress = both.filter(({ newOne }) => !isUp(newOne)).length;
  const [useful, useless] = [
    staying.filter(({ oldOne }) => isUp(oldOne)),
    staying.filter(({ oldOne }) => !isUp(oldOne)),
  ];
  const available = pairs.filter(({ newOne, oldOne }) => isUp(oldOne ?? newOne)).length;
  const desired = pairs.filter(({ nodePods }) => nodePods.starts).length;
  const gone = [
    ...both.filter(({ newOne }) => isUp(newOne)),
    ...leaving.filter(({ oldOne }) => !isUp(oldOne)),
    // On a node that no longer qualifies, an available pod is deleted only when another node has taken its place.
    ...leaving.filter(({ oldOne }) => isUp(oldOne)).slice(0, Math.max(0, available - desired)),
  ];
  return {
    create: [...useless, ...useful.slice(0, Math.max(0, limit - inProgress))].map(({ nodePods }) => nodePods.node.name),
    remove: gone.flatMap(({ oldOne }) => oldOne ?? []),
  };
}
