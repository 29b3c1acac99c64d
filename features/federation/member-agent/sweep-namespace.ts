/** Deletes what came from the hub without a Work, after a user has deleted the namespace there. */
import { workNameOf } from '../../../schemas/federation/allocation.js';
import { isReleased } from '../../../schemas/federation/federated-namespace.js';
import { HUB_NAMESPACE_ANNOTATION, type Manifest, removalOf } from '../../../schemas/federation/work.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import { controllerOf, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import type { AcceptedWork } from './accepted-works.js';
import { CLAIM_KIND, isClaimOf, isLeftClaim } from './left-claims.js';
import { type ObjectOutcome, ownerOf } from './managed-object.js';
import { type MemberApi, type ObjectKind, unlessOffLimits } from './member-api.js';

/** How often the sweep checks whether the namespace's StatefulSets are gone, which no watch of its Work reports. */
const RECHECK_MS = 2_000;
const POD_KIND = { apiVersion: 'v1', kind: 'Pod' };
const SET_KIND = { apiVersion: 'apps/v1', kind: 'StatefulSet' };

interface SweepDependencies {
  readonly api: MemberApi;
  readonly accepted: (name: string) => AcceptedWork | undefined;
}

export const isSweep = (manifest: Manifest): boolean =>
  manifest.kind === 'Namespace' && removalOf(manifest) === 'Sweep';

/** Whether this is a StatefulSet that could start on the claims of an earlier namespace with the same name. */
export function awaitsSweep({ kind, metadata }: Manifest, { accepted }: SweepDependencies): boolean {
  const text = kind === 'StatefulSet' && accepted(workNameOf('namespaces', metadata.namespace ?? ''))?.text;
  const spec = text ? (JSON.parse(text) as WorkItem).spec : undefined;
  return spec?.tombstone === 'Orphan' && spec.workload.manifests.some(isSweep);
}

const mounts = (pod: KubeObject, claim: KubeObject): boolean =>
  ((pod as Pod).spec?.volumes ?? []).some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name);

/** Spares a claim that one of the member's own pods or StatefulSets uses. Idempotent. Rejects if the member fails. */
export async function sweepNamespace({ metadata }: Manifest, deps: SweepDependencies): Promise<ObjectOutcome> {
  const { api, accepted } = deps;
  const list = (kind: ObjectKind): Promise<readonly KubeObject[] | undefined> =>
    api.list({ ...kind, namespace: metadata.name }).catch(unlessOffLimits);
  const remove = async (kind: ObjectKind, object: KubeObject): Promise<void> => {
    if (object.metadata.deletionTimestamp || isReleased(object.metadata)) return;
    await api.delete({ ...kind, metadata: object.metadata }, object.metadata.uid).catch(unlessOffLimits);
  };
  const uid = metadata.annotations?.[HUB_NAMESPACE_ANNOTATION];
  const isFromHub = (pod: KubeObject): boolean =>
    uid !== undefined && pod.metadata.annotations?.[HUB_NAMESPACE_ANNOTATION] === uid && !controllerOf(pod);
  for (const pod of (await list(POD_KIND)) ?? []) if (isFromHub(pod)) await remove(POD_KIND, pod);
  const sets = await list(SET_KIND);
  // Their own tombstones mark their claims, or release them. A stopped one stays.
  if (sets?.some((set) => removalOf(set) !== 'Stop' && accepted(ownerOf(set) ?? ''))) return { againMs: RECHECK_MS };
  const pods = (await list(POD_KIND))?.filter((pod) => !pod.metadata.deletionTimestamp);
  // What the agent may not list could be using any claim.
  if (!sets || !pods) return {};
  for (const claim of (await list(CLAIM_KIND)) ?? []) {
    const isUsed = sets.some((set) => isClaimOf(set, claim)) || pods.some((pod) => mounts(pod, claim));
    if (isLeftClaim(claim) && !isUsed) await remove(CLAIM_KIND, claim);
  }
  return {};
}
