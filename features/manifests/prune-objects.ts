/** Deletes the objects that were removed from a file. */
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { findOwnedClaims } from '../../client/find-owned-claims.js';
import { pathOf, type ResourceType } from '../../client/resource-types.js';
import type { ApiObject } from '../../client/session.js';
import { mayDeleteMemberClaims, mayHaveMemberClaims } from '../../schemas/federation/claim-retention.js';
import { isFederated } from '../../schemas/federation/federated-namespace.js';
import type { Placement } from '../../schemas/federation/placement.js';
import type { Manifest } from '../../schemas/federation/work.js';
import { ADOPTED_ANNOTATION, FILE_ANNOTATION, type InventoryEntry } from '../../schemas/manifests/manifest-file.js';
import { isHelmChart } from './embed-archive.js';
import { groupOf, typeOf } from './object-keys.js';

/** Deleting one of these would delete data or other objects. */
const KEPT_KINDS = [
  '/Namespace',
  '/PersistentVolumeClaim',
  '/PersistentVolume',
  'apiextensions.k8s.io/CustomResourceDefinition',
];

export interface PruneContext {
  readonly client: ClusterClient;
  readonly types: readonly ResourceType[];
  readonly report: (message: string) => void;
}

export interface Pruned {
  /** The objects to try again. */
  readonly left: readonly InventoryEntry[];
  readonly error?: string;
}

const describeEntry = ({ kind, namespace, name }: InventoryEntry): string =>
  `${kind} ${namespace ? `${namespace}/` : ''}${name}`;

/** Deletes in reverse order, and stops at the first failure. Idempotent. Rejects if the API is unreachable. */
export async function pruneObjects(
  context: PruneContext,
  file: string,
  removed: readonly InventoryEntry[],
): Promise<Pruned> {
  for (const [at, entry] of [...removed.entries()].toReversed()) {
    const left = removed.slice(0, at + 1);
    try {
      if (!(await pruneObject(context, file, entry))) return { left };
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      return { left, error: `${file}: failed to prune ${describeEntry(entry)}: ${error.status.message}` };
    }
  }
  return { left: [] };
}

/** Returns false if the objects before it must wait. */
async function pruneObject({ client, types, report }: PruneContext, file: string, entry: InventoryEntry) {
  const type = typeOf(types, entry);
  if (!type) return true; // Its objects were deleted with its CRD.
  const where = pathOf(type, entry.namespace ?? 'default', entry.name);
  const live = await client.find<ApiObject>(where);
  // Otherwise another file has taken the object over, or it was never applied from this one.
  if (live?.metadata.annotations?.[FILE_ANNOTATION] !== file) return true;
  const reason = await whyKept(client, types, live);
  if (reason !== undefined) {
    report(`${file}: kept ${describeEntry(entry)}, because ${reason}`);
    return true;
  }
  if (!live.metadata.deletionTimestamp) {
    const body = { preconditions: { uid: live.metadata.uid }, propagationPolicy: 'Background' };
    await client.json<ApiObject>('DELETE', where, { body });
    report(`${file}: pruned ${describeEntry(entry)}`);
  }
  // An uninstallation needs the chart's service account.
  return !isHelmChart(entry) || (await client.find<ApiObject>(where)) === undefined;
}

/** The claims of a federated object exist only in its members. */
async function ownsMemberClaim(client: ClusterClient, object: Manifest): Promise<boolean> {
  if (!object.metadata.namespace || !mayHaveMemberClaims(object)) return false;
  const home = `namespaces/${object.metadata.namespace}`;
  if (!isFederated((await client.get<ApiObject>(`/api/v1/${home}`)).metadata)) return false;
  const { items } = await client.get<{ items: readonly Placement[] }>(`/apis/troupe.dev/v1/${home}/placements`);
  return mayDeleteMemberClaims(object, items);
}

async function whyKept(
  client: ClusterClient,
  types: readonly ResourceType[],
  object: ApiObject,
): Promise<string | undefined> {
  const { apiVersion, kind, metadata } = object;
  if (KEPT_KINDS.includes(`${groupOf(apiVersion)}/${kind}`)) return 'this kind is never pruned';
  if (metadata.annotations?.[ADOPTED_ANNOTATION]) return 'it existed before the file defined it';
  if (await ownsMemberClaim(client, object as Manifest)) return 'deleting it could delete claims in the members';
  const claims = await findOwnedClaims(client, types, [metadata]);
  return claims.length > 0 ? `deleting it would delete the claim ${claims[0]}` : undefined;
}
