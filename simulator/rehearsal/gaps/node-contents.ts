/** Tells whether a node is known to have the images and host paths that a pod needs, and that no kubelet fetches. */
import type { Pod } from '../../../schemas/meta/object.js';
import { objectsOf, requiredNames } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { containersOf } from '../model/templates.js';

/** The types of host paths that must exist. */
const EXISTING_TYPES = ['Directory', 'File', 'Socket', 'CharDevice', 'BlockDevice'];

function neededPathsOf({ spec }: Pod): string[] {
  return (spec.volumes ?? []).flatMap(({ hostPath }) =>
    hostPath && EXISTING_TYPES.includes(hostPath.type ?? '') ? [hostPath.path] : [],
  );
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

  findDoubts(pod: Pod, workload: string): Doubt[] {
    const { nodeName } = pod.spec;
    const isUnknown = (name: string): boolean => !!nodeName && !this.#known.has(`${nodeName} ${name}`);
    const images = requiredNames(pod, 'Image').filter(isUnknown);
    const paths = neededPathsOf(pod).filter(isUnknown);
    return [
      ...images.map((image) => doubt('image', workload, `its node may lack the image ${image}, which is never pulled`)),
      ...paths.map((path) => doubt('host-path', workload, `its node may lack the host path ${path}`)),
    ];
  }
}
