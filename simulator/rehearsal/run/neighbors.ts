/** Stands in for the checks that Troupe's nodes make of each other. */
import { findingsOf, findingsText, PEERS_CONDITION } from '../../../schemas/sites/neighbor-condition.js';
import { isSimulated } from '../../../schemas/kinds/core/node-failure.js';
import type { Node } from '../../../schemas/meta/object.js';
import { sleep } from '../../../runtime/process/clock.js';
import { type ClusterCopy, objectsOf } from '../model/cluster-copy.js';
import type { Run } from './run.js';
import { KUBERNETES_NODE_GRACE_MS } from './start-controllers.js';

/** How long a node takes to call a neighbor lost. */
const DETECTION_MS = 1_500;
/** How long Services still send requests to the pods of a lost node, with and without the checks. */
const TRAFFIC_SECONDS = { watched: 3, unwatched: 25 };

/** A simulated node stands for a real one. */
const watches = (node: Node): boolean => findingsOf(node) !== undefined || isSimulated(node);

/** Returns for how long Services still send requests to the pods of a node that is lost. */
export function trafficSecondsOf(copy: ClusterCopy): number {
  if (!copy.isTroupe) return KUBERNETES_NODE_GRACE_MS / 1_000;
  return objectsOf<Node>(copy, 'nodes').every(watches) ? TRAFFIC_SECONDS.watched : TRAFFIC_SECONDS.unwatched;
}

/** Two witnesses decide, so more would only slow the run down. */
export async function reportLostNeighbors({ state, client, world }: Run, nodes: readonly string[]): Promise<void> {
  const watchers = state.copy.isTroupe ? objectsOf<Node>(state.copy, 'nodes').filter(watches) : [];
  const lost = watchers.map(({ metadata }) => metadata.name).filter((name) => nodes.includes(name));
  if (lost.length === 0) return;
  await sleep(world.nature.clock, DETECTION_MS);
  const condition = {
    type: PEERS_CONDITION,
    status: 'False',
    message: findingsText({ lost, mute: [], isCutOff: false }),
  };
  for (const { metadata } of watchers.filter((node) => state.liveNodes.has(node.metadata.name)).slice(0, 2))
    await client.updateStatus<Node>('nodes', metadata.name, metadata.uid, ({ status }) => {
      const others = status?.conditions?.filter(({ type }) => type !== PEERS_CONDITION) ?? [];
      return { ...status, conditions: [...others, condition] };
    });
}
