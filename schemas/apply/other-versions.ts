/**
 * A manager's fields are paths in the API version that it wrote in. Where versions name their fields differently, the
 * object is converted to each manager's version and compared there, as in Kubernetes.
 */
import { kindOfObject, kinds } from '../kind-registry.js';
import type { KindDefinition } from '../kinds/kind.js';
import { apiVersionOf } from '../meta/group-version.js';
import type { KubeObject } from '../meta/object.js';
import { normalizeObject } from '../openapi/structural.js';
import { type Changes, changesBetween, withoutReset } from './changes.js';
import { difference, EMPTY, type FieldSet, intersection, isEmpty, union } from './field-set.js';
import { resetFieldsOf, valuesOf } from './kind-fields.js';
import type { ManagedEntry } from './managed-fields.js';
import { withParentFields } from './object-fields.js';
import { ownFieldsOf } from './own-fields.js';
import { withoutFields } from './remove-fields.js';
import { UNOWNED, type Writer } from './update-ownership.js';

/** The versions of a type whose fields differ between them. */
export interface TypeVersions {
  /** Returns undefined for a version that no longer exists. Its managers are compared in the writer's version. */
  kindIn(apiVersion: string): KindDefinition | undefined;
  /** Neither prunes nor defaults. Rejects with an error that is fit for clients. */
  convert(objects: readonly KubeObject[], apiVersion: string): Promise<readonly KubeObject[]>;
}

/** The two APIs of Events are in different groups, so Kubernetes does not convert between them for ownership. */
const isOtherVersion = ({ conversion, type, group }: KindDefinition): boolean =>
  conversion !== undefined && type.endsWith(group);
const builtIn = new Map(kinds.filter(isOtherVersion).map((kind) => [kind.type, versionsOf(kind)]));

/** Returns undefined for a custom type, and for a kind with one version. */
export const builtInVersions = ({ type }: KindDefinition): TypeVersions | undefined => builtIn.get(type);

function versionsOf({ type, kind }: KindDefinition): TypeVersions {
  const kindIn = (apiVersion: string): KindDefinition | undefined => {
    const found = kindOfObject({ apiVersion, kind });
    return found?.type === type ? found : undefined;
  };
  const convert = (object: KubeObject, apiVersion: string): KubeObject => {
    const stored = kindIn(object.apiVersion)?.conversion?.toStored(object) ?? object;
    return kindIn(apiVersion)?.conversion?.fromStored(stored) ?? stored;
  };
  return { kindIn, convert: async (objects, apiVersion) => objects.map((object) => convert(object, apiVersion)) };
}

/** Compares and prunes an object for one write, in the versions of its managers. */
export class OtherVersions {
  private constructor(
    private readonly versions: TypeVersions,
    private readonly writer: Writer,
    /** The existing versions that managers have used, other than the writer's. */
    private readonly others: readonly string[],
  ) {}

  /** Returns undefined if the writer's version is enough. A write to `scale` is translated by moved-replicas.ts. */
  static of(
    versions: TypeVersions,
    writer: Writer,
    entries: readonly Pick<ManagedEntry, 'apiVersion'>[],
  ): OtherVersions | undefined {
    const used = new Set(entries.map(({ apiVersion }) => apiVersion));
    const others = [...used].filter((apiVersion) => apiVersion !== writer.apiVersion && versions.kindIn(apiVersion));
    return others.length > 0 && writer.subresource !== 'scale'
      ? new OtherVersions(versions, writer, others)
      : undefined;
  }

  /** Returns the changes by API version. */
  async changesBetween(before: KubeObject, after: KubeObject): Promise<ReadonlyMap<string, Changes>> {
    const all = new Map<string, Changes>();
    if (before === after) return all;
    for (const apiVersion of this.others) {
      const kind = this.#kindOf(apiVersion);
      const [from, to] = await this.#convert([before, after], kind);
      const changes = changesBetween(from!, to!, valuesOf(kind));
      all.set(apiVersion, withoutReset(changes, resetFieldsOf(kind, this.writer.subresource)));
    }
    return all;
  }

  /** Removes the fields of `last` that none of `owners` has in its own version. Returns `merged` if there are none. */
  async pruneAbandoned(merged: KubeObject, last: ManagedEntry, owners: readonly ManagedEntry[]): Promise<KubeObject> {
    const home = this.#kindOf(last.apiVersion);
    const schema = valuesOf(home);
    if (isEmpty(difference(last.fields, this.#ownedIn(home, owners)))) return merged;
    const abandoned = difference(withParentFields(last.fields, schema), this.#ownedIn(home, owners));
    const [whole] = await this.#convert([merged], home);
    let pruned = withoutFields(whole!, abandoned, schema);
    for (const kind of new Set(owners.map(({ apiVersion }) => this.#kindOf(apiVersion))))
      if (kind !== home) pruned = await this.#restoreOwned(merged, pruned, kind, this.#ownedIn(kind, owners));
    const [rest] = await this.#convert([pruned], home);
    // A field that only the conversions have lost was not abandoned.
    const gone = intersection(difference(fieldsIn(whole!, home), fieldsIn(rest!, home)), abandoned);
    if (isEmpty(gone)) return merged;
    const [result] = await this.#convert([withoutFields(whole!, gone, schema)], this.#kindOf(this.writer.apiVersion));
    return result!;
  }

  /** Returns `merged` in the version of `kind`, without the fields that are neither left in `pruned` nor owned. */
  async #restoreOwned(merged: KubeObject, pruned: KubeObject, kind: KindDefinition, owned: FieldSet) {
    const [[whole], [rest]] = [await this.#convert([merged], kind), await this.#convert([pruned], kind)];
    const unowned = difference(fieldsIn(whole!, kind), union(fieldsIn(rest!, kind), owned));
    return withoutFields(whole!, unowned, valuesOf(kind));
  }

  /** Includes the object's identity, which every conversion needs. */
  #ownedIn(kind: KindDefinition, owners: readonly ManagedEntry[]): FieldSet {
    const sets = owners.filter(({ apiVersion }) => this.#kindOf(apiVersion) === kind).map(({ fields }) => fields);
    return union(withParentFields(sets.reduce(union, EMPTY), valuesOf(kind)), UNOWNED);
  }

  #kindOf(apiVersion: string): KindDefinition {
    return this.versions.kindIn(apiVersion) ?? this.versions.kindIn(this.writer.apiVersion)!;
  }

  /** The objects must all have the same version. */
  async #convert(objects: readonly KubeObject[], to: KindDefinition): Promise<readonly KubeObject[]> {
    const from = this.#kindOf(objects[0]!.apiVersion);
    if (from === to) return objects;
    const decoded = objects.map((object) => withoutNulls(object, from));
    return this.versions.convert(decoded, apiVersionOf(to));
  }
}

const fieldsIn = (object: KubeObject, kind: KindDefinition): FieldSet =>
  withParentFields(ownFieldsOf(object, valuesOf(kind)), valuesOf(kind));

/** Merging and pruning leave nulls, which conversions do not expect. */
const withoutNulls = (object: KubeObject, { custom, schema }: KindDefinition): KubeObject =>
  (custom?.prune(object) ?? normalizeObject(object, schema, 'Ignore')).object as KubeObject;
