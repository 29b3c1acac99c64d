/** Looks up the members of the federation. */
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  isMember,
  isMemberName,
  MEMBER_KEY_ANNOTATION,
  profileKeyOf,
} from '../../../schemas/federation/cluster-profile.js';
import type { HubDependencies } from './federation-routes.js';

export const isPublicKey = (key: unknown): key is string => typeof key === 'string' && /^U[A-Z2-7]{55}$/.test(key);

/** A consistent read. */
export async function findMember(
  { catalog, caches }: HubDependencies,
  name: string,
): Promise<ClusterProfile | undefined> {
  if (!isMemberName(name) || !catalog.byType(CLUSTER_PROFILE_TYPE)) return undefined;
  const profiles = await caches.of(CLUSTER_PROFILE_TYPE);
  await profiles.fresh();
  const profile = profiles.get(profileKeyOf(name))?.object as ClusterProfile | undefined;
  return profile && isMember(profile) ? profile : undefined;
}

/** Undefined if the member is revoked. A finalizer does not keep its key valid. */
export function keyOfMember(profile: ClusterProfile | undefined): string | undefined {
  const key = profile?.metadata.annotations?.[MEMBER_KEY_ANNOTATION];
  return isPublicKey(key) && isMember(profile!) && !profile!.metadata.deletionTimestamp ? key : undefined;
}
