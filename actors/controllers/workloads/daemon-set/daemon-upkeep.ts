/** Finds missing and surplus DaemonSet pods on each node, independently of any rollout. Pure. */
import { isActive, isAvailable, isFinished, type PodItem } from '../../pod-view.js';
import type { PullPlan } from '../image-pulls/pull-plan.js';
import type { EventText } from '../pod-event-messages.js';
import type { NodePods } from './daemon-nodes.js';

export interface PodChanges {
  /** Names of the nodes on which to create a pod. */
  readonly create: string[];
  readonly remove: PodItem[];
}

export interface Upkeep extends PodChanges {
  readonly events: EventText[];
  /** When the backoffs of the retained failed pods end. */
  readonly waitsUntilMs: number[];
}

export interface DaemonRules {
  readonly nowMs: number;
  readonly minReadySeconds: number;
  /** Whether a new pod may run alongside the old one on a node. */
  readonly hasSurge: boolean;
  /** Whether the pod has the current template. */
  readonly isNew: (pod: PodItem) => boolean;
  /** When each failed pod may be deleted, by UID. */
  readonly backoffUntilMs: ReadonlyMap<string, number>;
  readonly pulls?: PullPlan | undefined;
}

export function upkeepOf(nodePods: readonly NodePods[], rules: DaemonRules): Upkeep {
  const upkeep: Upkeep = { create: [], remove: [], events: [], waitsUntilMs: [] };
  for (const entry of nodePods) {
    const { node, pods, starts, stays } = entry;
    if (pods.length === 0) {
      if (starts) upkeep.create.push(node.name);
    } else if (stays) keepOne(entry, upkeep, rules);
    else upkeep.remove.push(...pods.filter(({ terminating }) => !terminating));
  }
  return upkeep;
}

function keepOne({ node, pods, starts }: NodePods, upkeep: Upkeep, rules: DaemonRules): void {
  const live = pods.filter(isActive);
  const finished = pods.filter((pod) => !pod.terminating && isFinished(pod));
  const waiting = finished.filter((pod) => !removeFinished(pod, upkeep, rules));
  // With surge, the replacement is created while the old pod is still terminating.
  if (rules.hasSurge && starts && live.length + waiting.length === 0) upkeep.create.push(node.name);
  if (live.length > 1) upkeep.remove.push(...(rules.hasSurge ? surplusPods(live, rules) : live.slice(1)));
}

/** Schedules a finished pod for deletion. Returns false if it failed and is still in backoff. */
function removeFinished(
  pod: PodItem,
  { remove, events, waitsUntilMs }: Upkeep,
  { nowMs, backoffUntilMs }: DaemonRules,
): boolean {
  const hasFailed = pod.phase === 'Failed';
  const atMs = hasFailed ? (backoffUntilMs.get(pod.uid) ?? nowMs) : nowMs;
  if (atMs > nowMs) {
    waitsUntilMs.push(atMs);
    return false;
  }
  const where = `daemon pod ${pod.key} on node ${pod.targetNode}`;
  events.push(
    hasFailed
      ? { type: 'Warning', reason: 'FailedDaemonPod', message: `Found failed ${where}, will try to kill it` }
      : { type: 'Normal', reason: 'SucceededDaemonPod', message: `Found succeeded ${where}, will try to delete it` },
  );
  remove.push(pod);
  return true;
}

/** Returns the surplus pods. One old and one new pod may coexist while the old is ready and the new is unavailable. */
function surplusPods(live: readonly PodItem[], { isNew, minReadySeconds, nowMs }: DaemonRules): readonly PodItem[] {
  const olds = live.filter((pod) => !isNew(pod));
  const newOne = live.find(isNew);
  // After two template changes both pods are old, and the second may never have become ready.
  const oldOne = olds.find(({ ready }) => ready) ?? olds[0];
  const isOver = newOne && oldOne && (!oldOne.ready || isAvailable(newOne, minReadySeconds, nowMs));
  return live.filter((pod) => pod !== newOne && (pod !== oldOne || isOver));
}
