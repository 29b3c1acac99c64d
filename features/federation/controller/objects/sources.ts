/**
 * Reads the hub's objects that go to members. They are read from their actors and cached until they change, so the
 * controller follows only the metadata of all other objects.
 */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { customResourceDefinition } from '../../../../schemas/custom/custom-resource-definition.js';
import { ServiceUnavailableError } from '../../../../schemas/errors.js';
import { isFederated, MEMBER_SCALED_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import { isPropagatedObject, replicasPathOf } from '../../../../schemas/federation/propagated-types.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { memberManifestOf } from './member-manifest.js';
import { addressOf, type ObjectAddress } from './object-id.js';
import { replicasIn } from './work-view.js';
import { readRetained } from './release-retained.js';

export interface Source extends ObjectAddress {
  /** Lets a member tell the object's namespace from an earlier or later one of the same name. */
  readonly namespaceUid?: string | undefined;
  /** The UID of the hub's `kube-system`. */
  readonly hubUid?: string | undefined;
  readonly id: string;
  readonly kind: KindDefinition;
  readonly object: KubeObject;
  /** Before overrides. */
  readonly manifest: Manifest;
  /** It is not one to send. */
  readonly isWithdrawn?: boolean;
  /** It is deleted, and is sent for as long as an earlier version of a workload needs it. */
  readonly isRetained?: boolean;
}

/** The replicas that a workload specifies at the hub. A custom resource may leave them to its operator's default. */
export const desiredOf = ({ kind, manifest }: Source): number =>
  Math.max(0, replicasIn(manifest, replicasPathOf(kind)) ?? (kind.custom ? 1 : 0));

export const isMemberScaled = ({ object }: Source): boolean =>
  (object.metadata.annotations?.[MEMBER_SCALED_ANNOTATION] ?? 'false') !== 'false';

export class Sources {
  readonly #cached = new Map<string, Promise<Source | undefined>>();

  constructor(private readonly kinds: KindCatalog) {}

  invalidate(id: string): void {
    this.#cached.delete(id);
  }

  /** Undefined only if the object's actor has confirmed that it is gone, or is an ordinary Namespace. Errors are thrown. */
  async read(id: string, client: ResourceClient): Promise<Source | undefined> {
    const reading = this.#cached.get(id) ?? this.#read(id, client);
    this.#cached.set(id, reading);
    let source: Source | undefined;
    try {
      return (source = await reading);
    } finally {
      if (!source || source.isWithdrawn || source.isRetained) this.#cached.delete(id);
    }
  }

  async #read(id: string, client: ResourceClient): Promise<Source | undefined> {
    const address = addressOf(id);
    const { type, key } = address;
    const kind = this.kinds.byType(type);
    if (!kind) {
      if (!(await client.read(customResourceDefinition.type, type))) return undefined;
      throw new ServiceUnavailableError(`${type} is not served yet`);
    }
    const stored = await client.read(type, key);
    const object =
      !stored || stored.object.metadata.deletionTimestamp ? await readRetained(address, client) : undefined;
    if (object) {
      const manifest = memberManifestOf(type, { object, bytes: new Uint8Array() });
      return { ...address, id, kind, object, manifest, isRetained: true };
    }
    if (!stored) return undefined;
    if (type === 'namespaces' && !isFederated(stored.object.metadata)) return undefined;
    const isWithdrawn = !isPropagatedObject(type, stored.object);
    return { ...address, id, kind, object: stored.object, manifest: memberManifestOf(type, stored), isWithdrawn };
  }
}
