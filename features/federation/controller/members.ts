/** The members as placement sees them, and which of them each Placement selects. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  conditionOf,
  isFenced,
  isHeld,
  isMember,
  isReachable,
  SILENT_SINCE_RESTART,
} from '../../../schemas/federation/cluster-profile.js';
import { PERMITTED_CLUSTERS_ANNOTATION } from '../../../schemas/federation/federated-namespace.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import {
  compileLabelSelector,
  compileSelector,
  type LabelPredicate,
  type Labels,
} from '../../../schemas/meta/label-selector.js';
import type { Namespace } from '../../../schemas/meta/object.js';
import { unmanagedIn } from '../../../schemas/federation/unmanaged-object.js';

export interface Member {
  readonly name: string;
  readonly labels: Labels;
  /** It takes changes and reports them: it is in contact, and neither held nor fenced. */
  readonly isActive: boolean;
  /** It is out of contact, and may still run its workloads. */
  readonly isSilent: boolean;
  /** It has never connected, or it fell silent without a restart of the hub's store since its last report. */
  readonly wasOffline?: boolean;
  readonly isFenced: boolean;
  readonly isHeld: boolean;
  /** The store generation of Works in which it last reported. */
  readonly storeGeneration: number | undefined;
  /** The names of Works that it lacks, although it has their objects. */
  readonly lostWorks?: readonly string[] | undefined;
}

function memberOf(profile: ClusterProfile): Member {
  return {
    name: profile.metadata.name,
    labels: Object.setPrototypeOf({ ...profile.metadata.labels }, null), // `constructor` is a valid label.
    isActive: isReachable(profile) && !isHeld(profile) && !isFenced(profile),
    isSilent: !isReachable(profile) && !isFenced(profile),
    wasOffline: !isReachable(profile) && conditionOf(profile, 'ControlPlaneHealthy')?.reason !== SILENT_SINCE_RESTART,
    isFenced: isFenced(profile),
    isHeld: isHeld(profile),
    storeGeneration: profile.status?.storeGeneration,
    lostWorks: unmanagedIn(profile.status).map(({ work }) => work),
  };
}

export const membersView: ViewSpec<Member> = {
  type: CLUSTER_PROFILE_TYPE,
  project: (object) => (isMember(object as ClusterProfile) ? memberOf(object as ClusterProfile) : undefined),
};

export const permittedClustersOf = (namespace: Namespace | undefined): string | undefined =>
  namespace && (namespace.metadata.annotations?.[PERMITTED_CLUSTERS_ANNOTATION] ?? '');

/** Matches the members that both the Placement and its namespace allow. */
export function selectionOf({ spec }: Placement, namespace: Namespace | undefined): LabelPredicate {
  const permitted = permittedClustersOf(namespace);
  if (permitted === undefined) return () => false;
  const [isPermitted, isSelected] = [compileLabelSelector(permitted), compileSelector(spec.clusters ?? {})];
  return (labels) => isPermitted(labels) && isSelected(labels);
}
