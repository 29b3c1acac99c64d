/** DaemonSets: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View, ViewChange } from '../../../../runtime/views/view.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { DaemonSet } from '../../../../schemas/meta/object.js';
import { type NodeItem, nodesView } from '../../node-view.js';
import { decideDaemons, type DaemonFacts, selectorOf } from './daemon-decision.js';
import { waitingPods } from './daemon-nodes.js';
import { daemonTemplate } from './daemon-pod.js';
import { FailureBackoff } from '../failure-backoff.js';
import { followPrePullNodes } from '../image-pulls/pull-requests.js';
import { type Placement, placementOf } from '../placement.js';
import { type PodItem, podsView } from '../../pod-view.js';
import { revisedBy, revisionsOf, revisionsView } from '../revisions.js';
import type { Gather, Workload } from '../workload.js';
import { workloadsView } from '../workload-view.js';

const BACKOFF_MAX_MS = 900_000;

export const daemonSetWorkload: Workload<DaemonSet, DaemonFacts> = {
  name: 'daemon-set-controller',
  component: 'daemonset-controller',
  owners: workloadsView('daemonsets.apps', 'DaemonSet'),
  pods: podsView,
  selectorOf,
  isUntouched: ({ status }) => status?.observedGeneration === undefined,
  open: openDaemons,
  decide: decideDaemons,
};

async function openDaemons(
  context: ControllerContext,
  owners: View<DaemonSet>,
): Promise<Gather<DaemonSet, DaemonFacts>> {
  const { views, watchChanges } = context;
  const [nodes, revisions] = await Promise.all([views.of(nodesView), views.of(revisionsView)]);
  watchChanges(nodes, (change) => movedBy(owners, change));
  watchChanges(revisions, (change) => revisedBy(owners, change, selectorOf));
  const prePullNodes = await followPrePullNodes(context, owners);
  const backoff = new FailureBackoff(BACKOFF_MAX_MS);
  return async ({ owner, pods, nowMs }, client) => {
    const { uid, generation } = owner.metadata;
    const claimant = { type: owners.type, object: owner, selector: selectorOf(owner) };
    const known = await revisionsOf(revisions, claimant, client);
    if (!known) return undefined;
    const failed = pods.filter(({ phase, terminating }) => phase === 'Failed' && !terminating);
    const backoffUntilMs = new Map<string, number>();
    // With surge, a node may have two failed pods.
    for (const [node, nodePods] of Map.groupBy(failed, ({ targetNode }) => targetNode)) {
      const uids = nodePods.map((pod) => pod.uid);
      const atMs = backoff.backoffUntilMs(`${uid}/${generation}/${node}/${pressuresOf(nodes.get(node))}`, uids, nowMs);
      for (const one of uids) backoffUntilMs.set(one, atMs);
    }
    const goneNodes = await goneFor(pods, nodes, client);
    return {
      revisions: known,
      nodes: [...nodes.all()].map(([, node]) => node),
      goneNodes,
      backoffUntilMs,
      prePullNodes,
    };
  };
}

/**
 * Part of the backoff key. A node under pressure rejects pods, and counting those failures separately lets it get its
 * pods as soon as the pressure ends.
 */
const pressuresOf = (node: NodeItem | undefined): string =>
  (node?.taints ?? []).flatMap(({ key }) => (key.endsWith('-pressure') ? [key] : [])).join();

/**
 * Returns the deleted nodes that pods are waiting for. Absence is confirmed in the store, because the view may not yet
 * have a new node for which a previous controller created a pod.
 */
async function goneFor(
  pods: readonly PodItem[],
  nodes: View<NodeItem>,
  client: ResourceClient,
): Promise<ReadonlySet<string>> {
  const unseen = [...new Set(waitingPods(pods).map(({ targetNode }) => targetNode))].filter((name) => !nodes.get(name));
  const found = await Promise.all(unseen.map((name) => client.read('nodes', name)));
  return new Set(unseen.filter((_, i) => !found[i]));
}

/** Returns the DaemonSets that a node change affects. Most of the nodes' periodic status updates affect none. */
function* movedBy(owners: View<DaemonSet>, { before, after }: ViewChange<NodeItem>): Iterable<string> {
  if (before && after && deepEqual([before.labels, before.taints], [after.labels, after.taints])) return;
  for (const [key, owner] of owners.all()) {
    const template = daemonTemplate(owner);
    const [previous, current] = [before, after].map((node) => (node ? placementOf(template, node) : NOWHERE));
    if (!deepEqual(previous, current) || (current?.stays && pressuresOf(before) !== pressuresOf(after))) yield key;
  }
}

const NOWHERE: Placement = { starts: false, stays: false };
