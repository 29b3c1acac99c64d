/** Determines for each node whether a DaemonSet has a pod there, and if not, why. */
import { daemonTemplate } from '../../../actors/controllers/workloads/daemon-set/daemon-pod.js';
import { type NodePods, groupPodsByNode } from '../../../actors/controllers/workloads/daemon-set/daemon-nodes.js';
import { type PodItem, podsView } from '../../../actors/controllers/pod-view.js';
import { type NodeItem, nodesView } from '../../../actors/controllers/node-view.js';
import type { Hurdle, Obstacle } from '../../../schemas/messages/placement.js';
import { labelHurdles, pinnedToNodeHurdle, taintHurdles } from '../../../schemas/meta/node-hurdles.js';
import { controllerOf, type DaemonSet, keyOfObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { effectiveTolerations } from '../../../schemas/sites/reservation.js';

export interface DaemonPlacement {
  readonly daemonSet: string;
  readonly nodes: number;
  /** The number of nodes that should run a pod. */
  readonly wanted: number;
  /** How many of them have a bound pod. */
  readonly served: number;
  /** The names of those that have no pod yet. */
  readonly lacking: readonly string[];
  /** Pods that are not bound yet. */
  readonly waiting: readonly { readonly pod: string; readonly node: string; readonly message: string }[];
  /** Nodes on which the existing pod may keep running, although no new pod would be created. */
  readonly staying: readonly string[];
  /** Nodes that get no new pod, grouped by their obstacles. */
  readonly skipped: readonly Obstacle[];
}

export function daemonPlacement(set: DaemonSet, nodes: readonly Node[], pods: readonly Pod[]): DaemonPlacement {
  const own = pods.filter((pod) => controllerOf(pod)?.uid === set.metadata.uid);
  const template = daemonTemplate(set);
  const nodePods = groupPodsByNode(template, nodes.flatMap(nodeItemOf), own.flatMap(podItemOf));
  const [wanted, others] = [nodePods.filter(({ starts }) => starts), nodePods.filter(({ starts }) => !starts)];
  return {
    daemonSet: keyOfObject(set),
    nodes: nodes.length,
    wanted: wanted.length,
    served: wanted.filter(({ pods: [first] }) => first?.nodeName).length,
    lacking: namesOf(wanted.filter(({ pods: { length } }) => length === 0)),
    waiting: own.filter(({ spec }) => !spec.nodeName).map(waitOf),
    staying: namesOf(others.filter(({ stays, pods: { length } }) => stays && length > 0)),
    skipped: obstaclesOf(others, (node) => blockersOf(template, node)),
  };
}

const nodeItemOf = (node: Node): NodeItem[] => [nodesView.project(node, node.metadata.name) ?? []].flat();
const podItemOf = (pod: Pod): PodItem[] => [podsView.project(pod, keyOfObject(pod)) ?? []].flat();
const namesOf = (nodePods: readonly NodePods[]) => nodePods.map(({ node }) => node.name);

function waitOf(pod: Pod) {
  const message = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message ?? '';
  return { pod: pod.metadata.name, node: podItemOf(pod)[0]?.targetNode ?? '', message };
}

function blockersOf({ spec }: ReturnType<typeof daemonTemplate>, node: NodeItem): Hurdle[] {
  const { nodeName, nodeSelector, affinity } = spec ?? {};
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return [
    ...(nodeName && nodeName !== node.name ? [pinnedToNodeHurdle(nodeName)] : []),
    ...taintHurdles(node.taints, effectiveTolerations(spec)),
    ...labelHurdles({ nodeSelector, requiredTerms: required?.nodeSelectorTerms }, node),
  ];
}

/** Groups nodes by their hurdles. Sorts by the fewest required changes, then by the most nodes affected. */
function obstaclesOf(nodePods: readonly NodePods[], blockersAt: (node: NodeItem) => Hurdle[]): Obstacle[] {
  const groups = Map.groupBy(nodePods, ({ node }) => JSON.stringify(blockersAt(node)));
  const obstacles = [...groups.values()].map((equivalent) => ({
    hurdles: blockersAt(equivalent[0]!.node),
    nodes: equivalent.length,
    names: namesOf(equivalent),
  }));
  return obstacles.sort((a, b) => a.hurdles.length - b.hurdles.length || b.nodes - a.nodes);
}
