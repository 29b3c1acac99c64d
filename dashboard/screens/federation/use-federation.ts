/** Follows the members and Placements of a hub. */
import { useMemo } from 'react';
import {
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isMember,
  MULTICLUSTER_GROUP,
} from '../../../schemas/federation/cluster-profile.js';
import {
  type MemberProblem,
  memberProblemOf,
  type MemberReport,
  memberReportOf,
} from '../../../schemas/federation/federation-report.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { Live } from '../../data/live.js';
import type { Resource } from '../../data/resource.js';
import { useBundledList } from '../../data/use-bundled-list.js';
import type { ObjectList } from '../../data/watched-list.js';

export const PROFILES: Resource = { group: MULTICLUSTER_GROUP, version: 'v1alpha1', plural: 'clusterprofiles' };
export const WORKS: Resource = { ...PROFILES, plural: 'works' };
export const PLACEMENTS: Resource = { group: 'troupe.dev', version: 'v1', plural: 'placements' };
export const ALLOCATIONS: Resource = { ...PLACEMENTS, plural: 'allocations' };
export const LIST_MAX = 5_000;

export interface Member extends MemberReport {
  readonly profile: ClusterProfile;
  readonly problem: MemberProblem | undefined;
}

const memberOf = (profile: ClusterProfile): Member => ({
  ...memberReportOf(profile),
  profile,
  problem: memberProblemOf(profile),
});

export function useMembers(): Live<ObjectList<Member>> {
  const { data, ...rest } = useBundledList<ClusterProfile>(PROFILES, {
    namespaces: [FEDERATION_NAMESPACE],
    limit: LIST_MAX,
  });
  return {
    ...rest,
    data: useMemo(() => data && { ...data, items: data.items.filter(isMember).map(memberOf) }, [data]),
  };
}

export const usePlacements = (namespaces: readonly string[]): Live<ObjectList<Placement>> =>
  useBundledList<Placement>(PLACEMENTS, { namespaces, limit: LIST_MAX });
