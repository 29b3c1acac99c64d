/** SIG Multicluster's ClusterProfile: the hub's record of one member. Its labels are what Placements select. */
import { conditionOf as findCondition } from '../meta/conditions.js';
import type { Condition, KubeObject } from '../meta/object.js';

export const MULTICLUSTER_GROUP = 'multicluster.x-k8s.io';
export const MULTICLUSTER_VERSION = `${MULTICLUSTER_GROUP}/v1alpha1`;
export const CLUSTER_PROFILE_TYPE = `clusterprofiles.${MULTICLUSTER_GROUP}`;
/** Holds the ClusterProfiles and join tokens at the hub. */
export const FEDERATION_NAMESPACE = 'troupe-federation';
export const CLUSTER_MANAGER = 'troupe';

/** A member's name: a label of its ClusterProfile, and an annotation of its pods as the hub lists them. */
export const NAME_LABEL = 'troupe.dev/cluster';
/** The member's public key. Removing it, or the ClusterProfile, revokes the member. */
export const MEMBER_KEY_ANNOTATION = 'troupe.dev/member-key';
/** Set by an operator to `status.heldAt`, to let a restored hub overwrite what the member runs. */
export const ACCEPT_RESTORE_ANNOTATION = 'troupe.dev/accept-restore';
/** Set to `true` by an operator who has made sure that the member's workloads have stopped. */
export const FENCED_ANNOTATION = 'troupe.dev/fenced';

/** The reason of `ControlPlaneHealthy` for a member that was in contact until the hub's store was restarted or restored. */
export const SILENT_SINCE_RESTART = 'AgentSilentSinceRestart';

const WORK_NAMESPACE_PREFIX = 'troupe-member-';
/** The name must fit into the name of the member's namespace. */
export const MEMBER_NAME_LENGTH_MAX = 63 - WORK_NAMESPACE_PREFIX.length;

export const isMemberName = (name: unknown): name is string =>
  typeof name === 'string' && name.length <= MEMBER_NAME_LENGTH_MAX && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(name);

/** The hub's namespace for a member's Works. */
export const workNamespaceOf = (member: string): string => WORK_NAMESPACE_PREFIX + member;

export const memberOfNamespace = (namespace: string | undefined): string | undefined =>
  namespace?.startsWith(WORK_NAMESPACE_PREFIX) ? namespace.slice(WORK_NAMESPACE_PREFIX.length) : undefined;

export const profileKeyOf = (member: string): string => `${FEDERATION_NAMESPACE}/${member}`;

export interface ClusterProfileStatus {
  /**
   * `ControlPlaneHealthy` is Unknown while the agent is silent, and False while it cannot reach the member's API.
   * `Synced` is False while the member rejects the Works of a restored hub.
   */
  readonly conditions?: readonly Condition[];
  readonly version?: { readonly kubernetes?: string };
  readonly properties?: readonly { readonly name: string; readonly value: string }[];
  /**
   * The store generation of Works that `Synced` describes. While it is behind the hub's, the member has not reported
   * since the hub's store was restarted or restored, and may run Works that the hub has lost.
   */
  readonly storeGeneration?: number;
  /** While `Synced` is False: identifies the member's state, for ACCEPT_RESTORE_ANNOTATION. */
  readonly heldAt?: string;
  /** While `Synced` is False: some of the Works that differ between the hub and the member. */
  readonly differingWorks?: readonly string[];
}

export interface ClusterProfile extends KubeObject {
  spec: { readonly displayName?: string; readonly clusterManager: { readonly name: string } };
  status?: ClusterProfileStatus;
}

/** Whether the ClusterProfile is a member of this hub, rather than another cluster manager's record. */
export const isMember = ({ metadata, spec }: ClusterProfile): boolean =>
  metadata.namespace === FEDERATION_NAMESPACE &&
  spec?.clusterManager?.name === CLUSTER_MANAGER &&
  isMemberName(metadata.name);

export const conditionOf = (
  object: { readonly status?: { readonly conditions?: readonly Condition[] } },
  type: string,
): Condition | undefined => findCondition(object.status?.conditions, type);

export const isReachable = (profile: ClusterProfile): boolean =>
  conditionOf(profile, 'ControlPlaneHealthy')?.status === 'True';

/** The reason of a member's condition `Synced` while it runs a release that the hub does not support. */
export const UNSUPPORTED_VERSION = 'UnsupportedVersion';

/** Whether the member waits for an operator, because it has seen changes that the hub has lost, or is too old. */
export const isHeld = (profile: ClusterProfile): boolean => conditionOf(profile, 'Synced')?.status === 'False';

export const isFenced = (profile: ClusterProfile): boolean =>
  profile.metadata.annotations?.[FENCED_ANNOTATION] === 'true';
