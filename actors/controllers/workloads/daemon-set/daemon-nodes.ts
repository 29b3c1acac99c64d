/** Groups a DaemonSet's pods by node, and determines which nodes should run one. Pure. */
import type { PodTemplateSpec } from '../../../../schemas/meta/object.js';
import type { NodeItem } from '../../node-view.js';
import { type Placement, placementOf } from '../placement.js';
import { isFinished, type PodItem } from '../../pod-view.js';

export interface NodePods extends Placement {
  readonly node: NodeItem;
  /** Sorted with bound pods first, then oldest first. Excludes finished pods that are already being deleted. */
  readonly pods: readonly PodItem[];
}

const NO_PODS: readonly PodItem[] = [];

export function groupPodsByNode(
  template: PodTemplateSpec,
  nodes: readonly NodeItem[],
  pods: readonly PodItem[],
): readonly NodePods[] {
  const byNode = Map.groupBy(
    pods.filter((pod) => !pod.terminating || !isFinished(pod)),
    ({ targetNode }) => targetNode,
  );
  return nodes.map((node) => {
    const nodePods = byNode.get(node.name) ?? NO_PODS;
    return {
      ...placementOf(template, node),
      node,
      pods: nodePods.length > 1 ? nodePods.toSorted(bySeniority) : nodePods,
    };
  });
}

function bySeniority(a: PodItem, b: PodItem): number {
  if ((a.nodeName === '') !== (b.nodeName === '')) return a.nodeName === '' ? 1 : -1;
  return a.createdMs - b.createdMs || (a.name < b.name ? -1 : 1);
}

/** Returns the pods that target a node but are not bound yet. */
export const waitingPods = (pods: readonly PodItem[]): readonly PodItem[] =>
  pods.filter(({ nodeName, targetNode, terminating }) => !nodeName && targetNode && !terminating);
