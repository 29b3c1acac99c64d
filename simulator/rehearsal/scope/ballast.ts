/** Replaces the pods that a run need not simulate by one pod per node, which takes up the same room. Pure. */
import { podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import type { KubeObject, Node, Pod } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';

/** No real namespace has this name. */
export const BALLAST_NAMESPACE = 'troupe-rehearsal-ballast-pods';
/** That of system-node-critical, so that no pod preempts it. */
const PRIORITY = 2_000_001_000;

export function ballastNamespace(creationTimestamp: string): KubeObject {
  const metadata = { name: BALLAST_NAMESPACE, uid: BALLAST_NAMESPACE, resourceVersion: '', creationTimestamp };
  return { apiVersion: 'v1', kind: 'Namespace', metadata, spec: {}, status: { phase: 'Active' } };
}

/** `pods` are all on `node`, and ready. */
export function ballastFor(node: Node, pods: readonly Pod[]): Pod {
  const amounts: Record<string, number> = {};
  for (const { spec } of pods)
    for (const [name, amount] of Object.entries(podRequests(spec))) amounts[name] = (amounts[name] ?? 0) + amount;
  const requests = Object.fromEntries(
    Object.entries(amounts).map(([name, n]) => [name, name === 'cpu' ? `${n}m` : `${n}`]),
  );
  const { name, creationTimestamp } = node.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: BALLAST_NAMESPACE, uid: `ballast-${name}`, creationTimestamp },
    spec: {
      nodeName: name,
      priority: PRIORITY,
      tolerations: [{ operator: 'Exists' }],
      containers: [{ name: 'ballast', image: 'ballast', resources: { requests } }],
    },
    status: pods[0]!.status,
  } as Pod;
}

/** The ballast counts as one of the `count` pods, so the node loses the places of the others. */
export function withFewerPlaces(node: Node, count: number): Node {
  const allocatable = node.status?.allocatable;
  if (count <= 1 || allocatable?.['pods'] === undefined) return node;
  const pods = `${Math.max(0, valueOf(allocatable['pods']) - count + 1)}`;
  return { ...node, status: { ...node.status, allocatable: { ...allocatable, pods } } } as Node;
}
