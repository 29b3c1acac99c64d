/**
 * The conditions for replacing the pod of a lost node. The scheduler's dry run assumes that the old pod is
 * gone, but an evicted pod stays Terminating until its node returns.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { KubeObject, ObjectKey, Pod } from '../../../../schemas/meta/object.js';
import { tolerates } from '../../../../schemas/meta/tolerations.js';
import type { NodeItem } from '../../node-view.js';
import { isActive, type PodItem } from '../../pod-view.js';
import type { Explanation } from '../../../../schemas/messages/placement.js';
import type { PolicyContext } from './policy-context.js';

/** The controllers that always replace a terminating pod, and their types. */
const REPLACING: ReadonlyMap<string, string> = new Map([
  ['apps/v1/ReplicaSet', 'replicasets.apps'],
  ['v1/ReplicationController', 'replicationcontrollers'],
]);
const UNREACHABLE = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' } as const;

export const staysWhenUnreachable = (tolerations: PodItem['tolerations'] = []): boolean =>
  tolerations.some((each) => tolerates(each, UNREACHABLE) && each.tolerationSeconds === undefined);

export const ownerTypeOf = ({ controller }: Pick<PodItem, 'controller'>): string | undefined =>
  REPLACING.get(`${controller?.apiVersion}/${controller?.kind}`);

/** Whether the pod would get a replacement, and does not ask to stay on an unreachable node for good. */
export function isCandidate(pod: PodItem): boolean {
  return isActive(pod) && ownerTypeOf(pod) !== undefined && !staysWhenUnreachable(pod.tolerations);
}

/** Runs the scheduler's dry run for a pod. */
export type ExplainPlacement = (pod: ObjectKey) => Promise<Explanation>;

/** The scheduler may choose any node that fits, so all of them must be ready. */
export async function hasOtherNode(
  pod: PodItem,
  node: NodeItem,
  { nodes, silence }: PolicyContext,
  explainPlacement: ExplainPlacement,
  client: ResourceClient,
): Promise<boolean> {
  const explanation = await explainPlacement(pod.key);
  const auction = explanation.kind === 'explained' && explanation.uid === pod.uid ? explanation.now : undefined;
  if (!auction || auction.runsOn) return false;
  const targets = auction.best.flatMap((scored) => nodes.get(scored.node) ?? []);
  const isReady = ({ name, conditions }: NodeItem): boolean =>
    conditions['Ready'] === 'True' && !silence.isSilent(name);
  return targets.every(isReady) && canRunBeside(pod, node, targets, client);
}

/** Whether a replacement could start on one of `targets` while the candidate is still on `node`. */
async function canRunBeside(
  candidate: PodItem,
  node: NodeItem,
  targets: readonly NodeItem[],
  client: ResourceClient,
): Promise<boolean> {
  const read = async (type: string, name: string): Promise<KubeObject | undefined> =>
    (await client.read(type, `${candidate.namespace}/${name}`))?.object;
  const owner = await read(ownerTypeOf(candidate)!, candidate.controller!.name);
  // A template with a node name bypasses the scheduler.
  if (!owner || owner.metadata.deletionTimestamp || owner['spec']?.template?.spec?.nodeName) return false;
  const pod = (await read('pods', candidate.name)) as Pod | undefined;
  if (!pod) return false;
  for (const { persistentVolumeClaim } of pod.spec.volumes ?? []) {
    if (!persistentVolumeClaim) continue;
    const claim = await read('persistentvolumeclaims', persistentVolumeClaim.claimName);
    const modes: readonly string[] = claim?.['status']?.accessModes ?? [];
    if (!modes.includes('ReadWriteMany') && !modes.includes('ReadOnlyMany')) return false;
  }
  const terms = pod.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const sharesDomain = ({ labels }: NodeItem) =>
    terms.some(({ topologyKey: key }) => labels[key] !== undefined && labels[key] === node.labels[key]);
  return targets.some((target) => !sharesDomain(target));
}
