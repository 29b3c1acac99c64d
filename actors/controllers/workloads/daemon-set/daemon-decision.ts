/** Decides a DaemonSet's next actions. Pure. */
import type { LabelSelector } from '../../../../schemas/meta/label-selector.js';
import type { ControllerRevision, DaemonSet } from '../../../../schemas/meta/object.js';
import type { NodeItem } from '../../node-view.js';
import { daemonTemplate, HASH, hashOf, hasCurrentTemplate, revisionLabels } from './daemon-pod.js';
import { type NodePods, groupPodsByNode, waitingPods } from './daemon-nodes.js';
import { nextReplacements, rolloutLimits } from './daemon-rollout.js';
import { daemonStatus } from './daemon-status.js';
import { type DaemonRules, type PodChanges, upkeepOf } from './daemon-upkeep.js';
import { nextAvailableMs, type PodItem } from '../../pod-view.js';
import { planPulls, type PullFacts } from '../image-pulls/pull-plan.js';
import { daemonSetHistory, type History, historyOf } from '../revision-history.js';
import { type OwnedRevisions, revisionsView } from '../revisions.js';
import { type Plan, type WorkloadObservation, soonest, type Step } from '../workload.js';

/** Maximum number of pods created, and of pods deleted, per reconcile. */
const BURST_MAX = 250;

export interface DaemonFacts extends PullFacts {
  readonly nodes: readonly NodeItem[];
  /** Names of deleted nodes that unbound pods are still waiting for. */
  readonly goneNodes: ReadonlySet<string>;
  readonly revisions: OwnedRevisions;
  /** When each failed pod's backoff ends and it may be replaced, by UID. */
  readonly backoffUntilMs: ReadonlyMap<string, number>;
}

/** Returns undefined for an empty selector, which would select all pods. */
export function selectorOf({ spec: { selector } }: DaemonSet): LabelSelector | undefined {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return Object.keys(matchLabels).length + matchExpressions.length === 0 ? undefined : selector;
}

export function decideDaemons(seen: WorkloadObservation<DaemonSet> & DaemonFacts): Plan<DaemonSet> {
  const { owner, pods, nodes, goneNodes } = seen;
  const unchanged = () => owner.status;
  // Its revisions may already be deleted, and the status cannot be computed without them.
  if (owner.metadata.deletionTimestamp !== undefined) return { status: unchanged };
  if (!selectorOf(owner)) return { steps: [{ event: SELECTS_ALL }], status: unchanged };
  const history = historyFor(seen);
  const rules = rulesOf(seen, history);
  const nodePods = groupPodsByNode(daemonTemplate(owner), nodes, pods);
  const upkeep = upkeepOf(nodePods, rules);
  // Nothing else deletes pods that are waiting for a deleted node.
  upkeep.remove.push(...waitingPods(pods).filter(({ targetNode }) => goneNodes.has(targetNode)));
  const stopsFirst = owner.spec.updateStrategy?.type !== 'OnDelete' && !rules.hasSurge;
  const pulls = planPulls(owner.spec.template, pods, (pod) => stopsFirst && !rules.isNew(pod), seen);
  return {
    steps: [
      { write: history.writes },
      ...mergerOf(history, pods),
      ...upkeep.events.map((event) => ({ event })),
      ...stepsOf(owner, history, isQuiet(upkeep) ? rolloutOf(owner, nodePods, { ...rules, pulls }) : upkeep),
      { write: history.removals },
      ...(pulls ? [{ pulls }] : []),
    ],
    status: () => daemonStatus(owner, nodePods, rules, history.collisionCount),
    requeueAtMs: soonest([...upkeep.waitsUntilMs, nextAvailableMs(pods, rules.minReadySeconds, rules.nowMs)]),
  };
}

const SELECTS_ALL = {
  type: 'Warning',
  reason: 'SelectingAll',
  message: 'This daemon set is selecting all pods. A non-empty selector is required.',
} as const;

function historyFor({ owner, pods, revisions, nowMs }: WorkloadObservation<DaemonSet> & DaemonFacts): History {
  const hashes = new Set(pods.map(hashOf));
  const isLive = ({ metadata }: ControllerRevision) => hashes.has(hashOf(metadata));
  return historyOf(owner, { ...revisions, isLive, nowMs }, daemonSetHistory);
}

function rulesOf(
  { owner, nowMs, backoffUntilMs, revisions }: WorkloadObservation<DaemonSet> & DaemonFacts,
  history: History,
): DaemonRules {
  const today = revisionLabels(owner, history.hash);
  const merged = mergedHashes(history);
  const others = hashesOf(revisions.owned.filter(({ metadata }) => metadata.name !== history.current));
  return {
    nowMs,
    backoffUntilMs,
    minReadySeconds: owner.spec.minReadySeconds ?? 0,
    hasSurge: rolloutLimits(owner, 1).surge > 0,
    isNew: (pod) => merged.has(hashOf(pod)) || hasCurrentTemplate(pod, today, others),
  };
}

const hashesOf = (revisions: readonly ControllerRevision[]): ReadonlySet<string | undefined> =>
  new Set(revisions.map(({ metadata }) => hashOf(metadata) ?? metadata.name));

const mergedHashes = ({ duplicates }: History) => hashesOf(duplicates);

const isQuiet = ({ create, remove }: PodChanges) => create.length + remove.length === 0;

function rolloutOf(owner: DaemonSet, nodePods: readonly NodePods[], rules: DaemonRules): PodChanges {
  if (owner.spec.updateStrategy?.type === 'OnDelete') return { create: [], remove: [] };
  const desired = nodePods.filter(({ starts }) => starts).length;
  return nextReplacements(nodePods, rolloutLimits(owner, desired), rules);
}

function stepsOf(owner: DaemonSet, { hash }: History, { create, remove }: PodChanges): Step[] {
  const template = daemonTemplate(owner);
  const labels = revisionLabels(owner, hash);
  const drafts = create.slice(0, BURST_MAX).map((node) => ({ template, labels, node, distinguisher: node }));
  return [{ create: drafts }, { remove: remove.slice(0, BURST_MAX) }];
}

/** Relabels pods before deleting duplicate revisions, so that the controller can resume after a crash in between. */
function mergerOf(history: History, pods: readonly PodItem[]): Step[] {
  const { duplicates, hash } = history;
  if (duplicates.length === 0) return [];
  const merged = mergedHashes(history);
  const by = { metadata: { labels: { [HASH]: hash } } };
  const relabelled = pods.filter((pod) => merged.has(hashOf(pod)));
  return [
    { write: relabelled.map((patch) => ({ type: 'pods', patch, by })) },
    { write: duplicates.map((remove) => ({ type: revisionsView.type, remove })) },
  ];
}
