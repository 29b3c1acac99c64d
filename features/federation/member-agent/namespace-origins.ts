/**
 * Keeps a namespace of the hub away from the data of another one with the same name. The member's namespace outlives the
 * hub's, and misses its deletion if the member has left or is deselected, or if the hub is restored.
 */
import { StatusError } from '../../../schemas/errors.js';
import { workNameOf } from '../../../schemas/federation/allocation.js';
import { isReleased } from '../../../schemas/federation/federated-namespace.js';
import {
  ADOPTED_ANNOTATION,
  HUB_NAMESPACE_ANNOTATION,
  type Manifest,
  ORIGIN_ANNOTATION,
} from '../../../schemas/federation/work.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { AcceptedWork } from './accepted-works.js';
import { CLAIM_KIND, isLeftClaim } from './left-claims.js';
import { ownerOf } from './managed-object.js';
import { type MemberApi, type ObjectKind, unlessOffLimits } from './member-api.js';

/** The kinds that hold data, or through which it can be read. */
const DATA_KINDS: readonly ObjectKind[] = [
  CLAIM_KIND,
  { apiVersion: 'apps/v1', kind: 'StatefulSet' },
  { apiVersion: 'apps/v1', kind: 'Deployment' },
  { apiVersion: 'v1', kind: 'Secret' },
  { apiVersion: 'v1', kind: 'ConfigMap' },
  { apiVersion: 'v1', kind: 'Pod' },
];

export interface NamespaceOriginsDependencies {
  readonly api: MemberApi;
  readonly accepted: (name: string) => AcceptedWork | undefined;
  /** The hash of the hub's CA. Another hub takes over the namespaces as they are. */
  readonly hubId?: string | undefined;
}

function isRemainder(object: KubeObject): boolean {
  const { annotations = {}, deletionTimestamp } = object.metadata;
  if (deletionTimestamp || annotations[ADOPTED_ANNOTATION] || isReleased(object.metadata)) return false;
  if (isLeftClaim(object)) return true;
  return !controllerOf(object) && (ownerOf(object) ?? annotations[HUB_NAMESPACE_ANNOTATION]) !== undefined;
}

const conflict = (message: string): StatusError => new StatusError(409, 'AlreadyExists', message);

export class NamespaceOrigins {
  /** By name, the UID of the hub's namespace that the member's is known to belong to. */
  readonly #verified = new Map<string, string>();

  constructor(private readonly deps: NamespaceOriginsDependencies) {}

  /** Adds the record to a Namespace. */
  mark(manifest: Manifest, item: WorkItem): Manifest {
    const { namespaceUid } = item;
    if (namespaceUid === undefined || manifest.kind !== 'Namespace') return manifest;
    const record = `${this.#hubIdsOf(item).join('+')}/${namespaceUid}`;
    const annotations = { ...manifest.metadata.annotations, [ORIGIN_ANNOTATION]: record };
    return { ...manifest, metadata: { ...manifest.metadata, annotations } };
  }

  /** Why the manifest must not be applied. Rejects if the member cannot be read. */
  async findConflict({ kind, metadata }: Manifest, item: WorkItem): Promise<StatusError | undefined> {
    if (metadata.namespace) return this.#checkObject(metadata.namespace, item);
    return kind === 'Namespace' && item.namespaceUid ? this.#checkNamespace(metadata.name, item) : undefined;
  }

  /** Whether a tombstone is from a namespace that the member has not accepted, and must leave its objects alone. */
  async isForeignTombstone({ metadata }: Manifest, item: WorkItem): Promise<boolean> {
    const { namespaceUid } = item;
    const namespace = metadata.namespace ?? metadata.name;
    if (namespaceUid === undefined) return false;
    const recorded = await this.#readRecord(namespace, item);
    return (
      recorded !== undefined && recorded !== namespaceUid && recorded !== this.#liveItemOf(namespace)?.namespaceUid
    );
  }

  /** Either identifies the hub: its CA can be rotated, and an older Work lacks its UID. */
  #hubIdsOf({ hubUid }: WorkItem): string[] {
    return [this.deps.hubId ?? 'hub', ...(hubUid ? [hubUid] : [])];
  }

  async #checkNamespace(name: string, item: WorkItem): Promise<StatusError | undefined> {
    const recorded = await this.#readRecord(name, item);
    if (recorded === undefined || recorded === item.namespaceUid || this.#workOf(name)?.isRewritten) return undefined;
    this.#verified.delete(name);
    const remainder = await this.#findRemainder(name);
    if (remainder === undefined) return undefined;
    return conflict(
      `the member has ${remainder} of another namespace named ${name}: if this one may have that data, remove the annotation ${ORIGIN_ANNOTATION} from the member's namespace; otherwise delete that namespace`,
    );
  }

  /**
   * Objects wait until the namespace's own Work has renewed the record, so that none is taken for a remainder. That Work
   * may arrive after them, and a deselected member has none.
   */
  async #checkObject(namespace: string, own: WorkItem): Promise<StatusError | undefined> {
    const item = this.#liveItemOf(namespace) ?? own;
    const uid = item.namespaceUid;
    if (uid === undefined || this.#verified.get(namespace) === uid) return undefined;
    const recorded = await this.#readRecord(namespace, item);
    if (recorded !== undefined && recorded !== uid)
      return conflict(
        `the member's namespace ${namespace} belongs to another one of that name: see Namespace/${namespace}`,
      );
    this.#verified.set(namespace, uid);
    return undefined;
  }

  #liveItemOf(namespace: string): WorkItem | undefined {
    const text = this.#workOf(namespace)?.text;
    const item = text === undefined ? undefined : (JSON.parse(text) as WorkItem);
    return item?.spec.tombstone ? undefined : item;
  }

  #workOf(namespace: string): AcceptedWork | undefined {
    return this.deps.accepted(workNameOf('namespaces', namespace));
  }

  /** The UID of this hub's namespace that the member's was last applied for. */
  async #readRecord(name: string, item: WorkItem): Promise<string | undefined> {
    const ref = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    const found = await this.deps.api.get(ref).catch(unlessOffLimits);
    const [hubIds = '', uid] = found?.metadata.annotations?.[ORIGIN_ANNOTATION]?.split('/') ?? [];
    return this.#hubIdsOf(item).some((id) => hubIds.split('+').includes(id)) ? uid : undefined;
  }

  async #findRemainder(namespace: string): Promise<string | undefined> {
    for (const kind of DATA_KINDS) {
      const objects = await this.deps.api.list({ ...kind, namespace }).catch(unlessOffLimits);
      const found = objects?.find(isRemainder);
      if (found) return `the ${kind.kind} ${found.metadata.name}`;
    }
    return undefined;
  }
}
