/** Reads how a workload of a federated namespace is placed, and what one member receives. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { pathOf, type ResourceType, shownName } from '../../../client/resource-types.js';
import {
  type Allocation,
  allocationNameOf,
  type RecordedAuction,
  type Share,
  workNameOf,
} from '../../../schemas/federation/allocation.js';
import { MULTICLUSTER_VERSION, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import type { Manifest, Work } from '../../../schemas/federation/work.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { type Condition, keyOf, type KubeObject } from '../../../schemas/meta/object.js';

export interface ClusterPlacement {
  /** `Kind namespace/name`. */
  readonly workload: string;
  readonly placement?: string | undefined;
  /** Absent if the workload is duplicated at once, or is not placed. */
  readonly mode?: Allocation['spec']['mode'] | undefined;
  /** The message of the condition Propagated. */
  readonly message?: string | undefined;
  readonly clusters: readonly Share[];
  readonly auction?: RecordedAuction | undefined;
}

export interface NamedObject {
  readonly type: ResourceType;
  readonly name: string;
  readonly namespace: string;
}

/** Returns undefined if the workload shows no sign of being in a federated namespace. */
export async function readClusterPlacement(
  client: ClusterClient,
  { type, name, namespace }: NamedObject,
): Promise<ClusterPlacement | undefined> {
  const workload = await client.get<KubeObject>(pathOf(type, namespace, name));
  const conditions = workload['status']?.conditions;
  const { message } = conditionOf<Condition>(Array.isArray(conditions) ? conditions : [], 'Propagated') ?? {};
  // Other kinds have no such condition.
  if (message === undefined && type.group === 'apps') return undefined;
  const allocations = `/apis/troupe.dev/v1/namespaces/${encodeURIComponent(namespace)}/allocations`;
  const path = `${allocations}/${encodeURIComponent(allocationNameOf(type.kind, name))}`;
  const { spec, status } = (await client.find<Allocation>(path)) ?? {};
  if (message === undefined && !spec) return undefined;
  const { placement, mode, clusters = [] } = spec ?? {};
  return {
    workload: `${workload.kind} ${namespace}/${name}`,
    placement,
    mode,
    message,
    clusters,
    auction: status?.auction,
  };
}

/** Throws a one-line Error if the member does not receive the object. */
export async function readMemberManifest(
  client: ClusterClient,
  member: string,
  { type, name, namespace }: NamedObject,
): Promise<Manifest> {
  const { plural, group, namespaced } = type;
  const work = workNameOf(group ? `${plural}.${group}` : plural, keyOf(namespaced ? namespace : undefined, name));
  const path = `/apis/${MULTICLUSTER_VERSION}/namespaces/${encodeURIComponent(workNamespaceOf(member))}/works/${work}`;
  const { spec } = (await client.find<Work>(path)) ?? {};
  if (spec && !spec.tombstone) return spec.workload.manifests[0]!;
  throw new Error(
    `cluster ${member} receives no ${shownName(type, name)} in namespace ${namespace}: check the names, and the Placement's status`,
  );
}
