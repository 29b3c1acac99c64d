/** Records which claims a StatefulSet from the hub leaves behind, because they have neither a Work nor an owner. */
import { hasClaimTemplates } from '../../../schemas/federation/claim-retention.js';
import { ADOPTED_ANNOTATION, LEFT_CLAIM_ANNOTATION, WORK_ANNOTATION } from '../../../schemas/federation/work.js';
import type { KubeObject, StatefulSet } from '../../../schemas/meta/object.js';
import { type MemberApi, unlessOffLimits } from './member-api.js';

export const CLAIM_KIND = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' };

export const isLeftClaim = ({ metadata: { annotations } }: KubeObject): boolean =>
  annotations?.[LEFT_CLAIM_ANNOTATION] === 'true' && !annotations[WORK_ANNOTATION];

/** Whether the claim has a name that the StatefulSet gives to the claims of its pods. */
export function isClaimOf(set: KubeObject, claim: KubeObject): boolean {
  const [, stem] = /^(.+)-\d+$/.exec(claim.metadata.name) ?? [];
  const templates = (set as StatefulSet).spec.volumeClaimTemplates ?? [];
  return templates.some(({ metadata }) => stem === `${metadata?.name}-${set.metadata.name}`);
}

/** A claim that is older than the StatefulSet, or lacks the labels of its selector, may be the member's own. */
function isCreatedBy(set: KubeObject, { metadata }: KubeObject): boolean {
  const labels = Object.entries((set as StatefulSet).spec.selector?.matchLabels ?? {});
  return (
    !metadata.annotations?.[WORK_ANNOTATION] &&
    metadata.creationTimestamp >= set.metadata.creationTimestamp &&
    labels.every(([name, value]) => metadata.labels?.[name] === value)
  );
}

async function claimsOf(api: MemberApi, set: KubeObject): Promise<KubeObject[]> {
  if (!hasClaimTemplates(set)) return [];
  const claims = await api.list({ ...CLAIM_KIND, namespace: set.metadata.namespace! }).catch(unlessOffLimits);
  return (claims ?? []).filter((claim) => isClaimOf(set, claim) && !claim.metadata.deletionTimestamp);
}

/** The member rejects this for a released claim, which would lose the spec that the agent applied. */
async function annotate(api: MemberApi, claim: KubeObject, annotations: Record<string, string>): Promise<void> {
  const { name, namespace, uid } = claim.metadata;
  await api
    .apply({ ...CLAIM_KIND, metadata: { name, namespace: namespace!, uid, annotations } })
    .catch(unlessOffLimits);
}

/** Call it before deleting an object. Idempotent. Does nothing for other kinds, or for an adopted StatefulSet. */
export async function markLeftClaims(api: MemberApi, set: KubeObject): Promise<void> {
  if (set.metadata.annotations?.[ADOPTED_ANNOTATION]) return;
  for (const claim of await claimsOf(api, set)) {
    const isUnmarked = !isLeftClaim(claim) && !claim.metadata.ownerReferences?.length;
    if (isUnmarked && isCreatedBy(set, claim)) await annotate(api, claim, { [LEFT_CLAIM_ANNOTATION]: 'true' });
  }
}

/** Call it before releasing an object, which may use the claims that an earlier StatefulSet left. Idempotent. */
export async function unmarkLeftClaims(api: MemberApi, set: KubeObject): Promise<void> {
  for (const claim of await claimsOf(api, set)) if (isLeftClaim(claim)) await annotate(api, claim, {});
}
