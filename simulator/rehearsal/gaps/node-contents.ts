/** Tells whether a node is known to have the images and host paths that a pod needs, and that no kubelet fetches. */
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { Node, Pod } from '../../../schemas/meta/object.js';
import { objectsOf, requiredNames } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { containersOf } from '../model/templates.js';
import { isPerNode, type Workload } from '../model/workloads.js';

/** The types of host paths that must exist. */
const EXISTING_TYPES = ['Directory', 'File', 'Socket', 'CharDevice', 'BlockDevice'];

function neededPathsOf({ spec }: Pod): string[] {
  return (spec.volumes ?? []).flatMap(({ hostPath }) =>
    hostPath && EXISTING_TYPES.includes(hostPath.type ?? '') ? [hostPath.path] : [],
  );
}

/** The pod's own node, and the untainted ones that its nodeSelector allows. */
function listLikelyNodes(
  { spec: { nodeName, nodeSelector = {} } }: Pod,
  workload: Workload,
  state: ClusterState,
): string[] {
  if (!nodeName) return [];
  if (isPerNode(workload)) return [nodeName];
  const isOpen = ({ metadata, spec }: Node): boolean =>
    state.liveNodes.has(metadata.name) &&
    !spec?.unschedulable &&
    !spec?.taints?.length &&
    containsLabels(nodeSelector, metadata.labels);
  return [nodeName, ...[...state.of<Node>('nodes').values()].filter(isOpen).map(({ metadata }) => metadata.name)];
}

export class NodeContents {
  /** As `node name`: what a ready pod uses on its node. */
  readonly #known = new Set<string>();

  constructor(initial: ClusterState) {
    for (const pod of objectsOf<Pod>(initial.copy, 'pods').filter((it) => initial.isServing(it))) {
      const images = containersOf(pod).map(({ image }) => image);
      for (const name of [...images, ...neededPathsOf(pod)]) this.#known.add(`${pod.spec.nodeName} ${name}`);
    }
  }

  /** The real scheduler may choose another node than that of a run, so all likely ones count. */
  findDoubts(pod: Pod, workload: Workload, state: ClusterState): Doubt[] {
    const isUnknown = (name: string): boolean =>
      listLikelyNodes(pod, workload, state).some((node) => !this.#known.has(`${node} ${name}`));
    const images = requiredNames(pod, 'Image').filter(isUnknown);
    const paths = neededPathsOf(pod).filter(isUnknown);
    return [
      ...images.map((image) =>
        doubt('image', workload.id, `its node may lack the image ${image}, which is never pulled`),
      ),
      ...paths.map((path) => doubt('host-path', workload.id, `its node may lack the host path ${path}`)),
    ];
  }
}
