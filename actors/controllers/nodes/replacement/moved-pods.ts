/** A Node's record of the pods that were moved away from it. It survives a restart, and limits the moves back. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { MOVED_PODS_ANNOTATION } from '../../../../schemas/kinds/core/node-failure.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { withState } from '../../../../schemas/meta/state-annotations.js';
import type { NodeItem } from '../../node-view.js';
import type { PodItem } from '../../pod-view.js';
import { unlessGone } from '../../write-errors.js';

/** More workloads, and more pods of one, than a node runs. */
const COUNT_MAX = 500;

/** Returns `NAMESPACE/NAME` of the pod's Deployment, which outlasts a rollout, or else of its owner. */
export function workloadOf({ namespace, controller, labels }: PodItem): string {
  const name = controller?.name ?? '';
  const suffix = `-${labels?.['pod-template-hash']}`;
  return `${namespace}/${name.endsWith(suffix) ? name.slice(0, -suffix.length) : name}`;
}

/** Returns the counts by {@link workloadOf}. Ignores what is malformed. */
export function parseMovedPods(text = ''): Map<string, number> {
  const counts = new Map<string, number>();
  for (const entry of text.split(',', COUNT_MAX)) {
    const [workload = '', digits = ''] = entry.split('=');
    const count = Number.parseInt(digits, 10);
    if (count > 0) counts.set(workload, Math.min(count, COUNT_MAX));
  }
  return counts;
}

/** Adds to the counts. A workload whose count is no longer positive is removed. */
export async function addMovedPods(
  { name, uid }: NodeItem,
  changes: readonly (readonly [workload: string, pods: number])[],
  client: ResourceClient,
): Promise<void> {
  if (changes.length === 0) return;
  const change = (node: Node): Node => {
    const counts = parseMovedPods(node.metadata.annotations?.[MOVED_PODS_ANNOTATION]);
    for (const [workload, pods] of changes) counts.set(workload, (counts.get(workload) ?? 0) + pods);
    const entries = [...counts].filter(([, count]) => count > 0).slice(-COUNT_MAX);
    const text = entries.map((entry) => entry.join('=')).join(',');
    return { ...node, metadata: withState(node.metadata, { [MOVED_PODS_ANNOTATION]: text || undefined }) };
  };
  await unlessGone(client.update<Node>('nodes', name, uid, change), [404]);
}
