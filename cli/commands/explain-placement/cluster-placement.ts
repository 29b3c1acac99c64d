/** Reads how a workload of a federated namespace is placed, and what one member receives. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import {
  type Allocation,
  allocationNameOf,
  type RecordedAuction,
  type Share,
} from '../../../schemas/federation/allocation.js';
import { MULTICLUSTER_VERSION, workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import type { Manifest, Work } from '../../../schemas/federation/work.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';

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

const WORKLOADS: readonly (readonly [kind: string, shortName: string, api: string])[] = [
  ['deployment', 'deploy', 'apis/apps/v1'],
  ['statefulset', 'sts', 'apis/apps/v1'],
  ['daemonset', 'ds', 'apis/apps/v1'],
  ['replicaset', 'rs', 'apis/apps/v1'],
  ['replicationcontroller', 'rc', 'api/v1'],
  ['job', 'job', 'apis/batch/v1'],
  ['cronjob', 'cj', 'apis/batch/v1'],
];

/** `type` is as kubectl takes it, such as `deploy` or `deployments.apps`. */
export const workloadOf = (type: string) =>
  WORKLOADS.find(([kind, shortName]) => [kind, `${kind}s`, shortName].includes(type.toLowerCase().split('.')[0]!));

const unlessMissing = (error: unknown): undefined => {
  if (error instanceof ServerError && error.status.code === 404) return undefined;
  throw error;
};

/** Returns undefined if the workload shows no sign of being in a federated namespace. */
export async function readClusterPlacement(
  client: ClusterClient,
  type: string,
  name: string,
  namespace: string,
): Promise<ClusterPlacement | undefined> {
  const [[kind, , api], where] = [workloadOf(type)!, `namespaces/${encodeURIComponent(namespace)}`];
  const workload = await client.get<KubeObject>(`/${api}/${where}/${kind}s/${encodeURIComponent(name)}`);
  const { message } = conditionOf<Condition>(workload['status']?.conditions, 'Propagated') ?? {};
  if (message === undefined && !api.includes('batch')) return undefined;
  const path = `/apis/troupe.dev/v1/${where}/allocations/${allocationNameOf(kind, name)}`;
  const { spec, status } = (await client.get<Allocation>(path).catch(unlessMissing)) ?? {};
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
  { type, name, namespace }: { readonly type: string; readonly name: string; readonly namespace: string },
): Promise<Manifest> {
  const path = `/apis/${MULTICLUSTER_VERSION}/namespaces/${encodeURIComponent(workNamespaceOf(member))}/works`;
  const { items } = await client.get<{ readonly items: readonly Work[] }>(path);
  const wanted = workloadOf(type)?.[0] ?? type.toLowerCase().split('.')[0];
  const isWanted = ({ spec: { source, tombstone, workload } }: Work) => {
    const { kind = '', metadata } = workload.manifests[0] ?? {};
    const isOfKind = [kind.toLowerCase(), String(source?.['type']).split('.')[0]].includes(wanted);
    return !tombstone && isOfKind && metadata?.name === name && (metadata.namespace ?? namespace) === namespace;
  };
  const manifest = items.find(isWanted)?.spec.workload.manifests[0];
  if (manifest) return manifest;
  throw new Error(
    `cluster ${member} receives no ${type}/${name} in namespace ${namespace}: check the names, and the Placement's status`,
  );
}
