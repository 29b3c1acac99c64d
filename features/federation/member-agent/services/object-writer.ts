/** Applies objects only when they differ from what the member has. */
import { hash } from 'node:crypto';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { setCondition } from '../../../../schemas/meta/conditions.js';
import { type Condition, keyOfObject, type KubeObject, type ObjectKey } from '../../../../schemas/meta/object.js';
import type { MemberApi, ObjectRef } from '../member-api.js';
import { serviceKeyOf } from './cluster-view.js';

const idOf = (ref: ObjectRef) => `${ref.kind} ${keyOfObject(ref)}`;

/** Ignores what the API server has added. It returns an empty list as null, or omits it. */
function isContained(wanted: unknown, found: unknown): boolean {
  if (Array.isArray(wanted)) {
    const items: unknown[] = Array.isArray(found) ? found : [];
    return wanted.length === items.length && wanted.every((item, index) => isContained(item, items[index]));
  }
  if (typeof wanted !== 'object' || wanted === null) return wanted === undefined || wanted === found;
  return Object.entries(wanted).every(([key, value]) =>
    isContained(value, (found as Record<string, unknown> | undefined)?.[key]),
  );
}

export class ObjectWriter {
  /** By Service, the digest of each object's last manifest, which reveals a removed field. */
  readonly #applied = new Map<ObjectKey, Map<string, string>>();

  constructor(
    private readonly api: MemberApi,
    private readonly now: () => string,
  ) {}

  async apply<T extends KubeObject>(manifest: Manifest, found: T | undefined): Promise<T> {
    const digest = hash('sha1', JSON.stringify(manifest));
    const applied = this.#applied.get(serviceKeyOf(manifest)) ?? new Map<string, string>();
    this.#applied.set(serviceKeyOf(manifest), applied);
    if (found && applied.get(idOf(manifest)) === digest && isContained(manifest, found)) return found;
    applied.delete(idOf(manifest));
    const object = await this.api.apply(manifest);
    applied.set(idOf(manifest), digest);
    return object as T;
  }

  /** Leaves other conditions alone. */
  async setStatus(object: KubeObject, conditions: readonly Condition[], fields: object = {}): Promise<void> {
    const { apiVersion, kind, metadata, status } = object;
    const dated = conditions.map((condition) => {
      const before = (status?.conditions as Condition[] | undefined)?.filter(({ type }) => type === condition.type);
      return setCondition(before, { ...condition, observedGeneration: metadata.generation }, this.now())[0]!;
    });
    const isSet = (condition: Condition) => status?.conditions?.some((one: Condition) => isContained(condition, one));
    if (isContained(fields, status) && dated.every(isSet)) return;
    const ref = { apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace } };
    await this.api.apply({ ...ref, status: { ...fields, conditions: dated } }, { subresource: 'status' });
  }

  async delete(object: KubeObject): Promise<void> {
    this.#applied.get(serviceKeyOf(object))?.delete(idOf(object));
    if (!object.metadata.deletionTimestamp) await this.api.delete(object);
  }

  forget(service: ObjectKey): void {
    this.#applied.delete(service);
  }
}
