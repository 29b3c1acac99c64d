/** Keeps a StatefulSet's retention policy from deleting claims when no user has deleted or scaled it. Pure. */
import type { StatefulSet } from '../meta/object.js';
import type { Placement } from './placement.js';
import type { Manifest } from './work.js';

const specOf = (set: Manifest) => set['spec'] as StatefulSet['spec'] | undefined;

export const hasClaimTemplates = (object: Manifest): boolean =>
  object.kind === 'StatefulSet' && Boolean(specOf(object)?.volumeClaimTemplates?.length);

export const deletesClaims = (object: Manifest, when: 'whenDeleted' | 'whenScaled'): boolean =>
  hasClaimTemplates(object) && specOf(object)!.persistentVolumeClaimRetentionPolicy?.[when] === 'Delete';

/** A custom resource outside the groups of Kubernetes and Troupe. The hub cannot see what an operator creates for it. */
function mayBeOperated({ apiVersion }: Manifest): boolean {
  const [group = '', version] = apiVersion.split('/');
  return version !== undefined && group.includes('.') && !/(^|[.-])(k8s\.io|troupe\.dev)$/.test(group);
}

export const mayHaveMemberClaims = (object: Manifest): boolean => hasClaimTemplates(object) || mayBeOperated(object);

/** Whether members may delete claims with this object. Any override that mentions the policy counts. */
export const mayDeleteMemberClaims = (object: Manifest, placements: readonly Placement[]): boolean =>
  mayBeOperated(object) ||
  deletesClaims(object, 'whenDeleted') ||
  (hasClaimTemplates(object) && placements.some(({ spec }) => JSON.stringify(spec.overrides)?.includes('whenDeleted')));

/** The StatefulSet with `whenScaled: Retain`, and optionally with another number of replicas. */
export function withRetainedClaims<T extends Manifest>(set: T, replicas = specOf(set)!.replicas): T {
  const policy = { ...specOf(set)!.persistentVolumeClaimRetentionPolicy, whenScaled: 'Retain' };
  return { ...set, spec: { ...specOf(set), replicas, persistentVolumeClaimRetentionPolicy: policy } };
}
