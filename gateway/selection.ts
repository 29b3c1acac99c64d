/** Selects the objects of a list, watch or deletecollection by namespace, name, label selector and field selector. */
import { BadRequestError } from '../schemas/errors.js';
import type { KindDefinition } from '../schemas/kinds/kind.js';
import {
  checkSelectableFields,
  exactFieldValue,
  type FieldRequirement,
  matchesFields,
  parseFieldSelector,
} from '../schemas/meta/field-selector.js';
import { compileLabelSelector, type LabelPredicate } from '../schemas/meta/label-selector.js';
import { keyOf, type ObjectKey, splitKey } from '../schemas/meta/object.js';
import type { ChangeEvent } from '../runtime/views/change.js';
import { NODE_FIELD } from '../runtime/views/node-index.js';
import type { CacheEntry, PageQuery } from '../runtime/views/resource-cache.js';

const NO_FIELDS = Object.freeze({});
const NAME = 'metadata.name';
const NAMESPACE = 'metadata.namespace';
const isIdentity = ({ field }: FieldRequirement) => field === NAME || field === NAMESPACE;

/** Returns the name if the field selector is valid and requires exactly one. */
export function selectedName(fieldSelector: string): string | undefined {
  if (!fieldSelector.includes(NAME)) return undefined;
  try {
    return exactFieldValue(parseFieldSelector(fieldSelector), NAME);
  } catch {
    return undefined; // The verb's handler reports invalid selectors.
  }
}

export interface SelectionQuery {
  readonly namespace: string | undefined;
  /** The name in the path, for the deprecated /watch/ form. */
  readonly name?: string | undefined;
  readonly labelSelector: string;
  readonly fieldSelector: string;
}

/** Immutable. Selections with the same `id` match the same objects. */
export class Selection {
  readonly id: string;
  readonly namespace: string | undefined;
  /** Set if only one name can match. */
  readonly name: string | undefined;
  /** Set if only one object can match. */
  readonly key: ObjectKey | undefined;
  /** Set if only one node's objects can match. */
  readonly node: string | undefined;
  /** Whether there is a label or field selector. */
  readonly hasSelectors: boolean;
  readonly #labels: LabelPredicate | undefined;
  readonly #identity: readonly FieldRequirement[];
  readonly #fields: readonly FieldRequirement[];

  /** Throws BadRequestError if a selector is malformed or uses an unknown field. */
  constructor(definition: KindDefinition, query: SelectionQuery) {
    const requirements = query.fieldSelector ? parseFieldSelector(query.fieldSelector) : [];
    if (requirements.length > 0) {
      checkSelectableFields(requirements, definition.selectableFields, definition.custom !== undefined);
      const named = exactFieldValue(requirements, NAME);
      if (query.name !== undefined && named !== query.name)
        throw new BadRequestError("fieldSelector metadata.name doesn't match requested name");
    }
    this.#labels = query.labelSelector ? compileLabelSelector(query.labelSelector) : undefined;
    this.#identity = requirements.filter(isIdentity);
    this.#fields = requirements.filter((requirement) => !isIdentity(requirement));
    this.namespace = query.namespace ?? (definition.namespaced ? exactFieldValue(requirements, NAMESPACE) : undefined);
    this.name = query.name ?? exactFieldValue(requirements, NAME);
    const isWhole = this.name !== undefined && definition.namespaced === (this.namespace !== undefined);
    this.key = isWhole ? keyOf(this.namespace, this.name as string) : undefined;
    this.node = exactFieldValue(requirements, NODE_FIELD) || undefined;
    this.hasSelectors = this.#labels !== undefined || requirements.length > 0;
    this.id = JSON.stringify([query.namespace, query.name, query.labelSelector, query.fieldSelector]);
  }

  /** The query for all matching objects. */
  toQuery(): PageQuery {
    const { namespace, node, name, hasSelectors } = this;
    return {
      ...(namespace !== undefined && { namespace }),
      ...(node !== undefined && { node }),
      ...((hasSelectors || name !== undefined) && { matches: (entry: CacheEntry) => this.matches(entry) }),
    };
  }

  #matchesIdentity(namespace: string | undefined, name: string): boolean {
    if (this.namespace !== undefined && namespace !== this.namespace) return false;
    if (this.name !== undefined && name !== this.name) return false;
    return this.#identity.every(
      ({ field, equal, value }) => ((field === NAME ? name : (namespace ?? '')) === value) === equal,
    );
  }

  #matchesSelectables(labels: CacheEntry['labels'], fields: CacheEntry['fields']): boolean {
    if (this.#labels && !this.#labels(labels)) return false;
    return this.#fields.length === 0 || matchesFields(this.#fields, fields ?? NO_FIELDS);
  }

  /** The name is tested last, because reading it allocates. */
  matches(entry: CacheEntry): boolean {
    return this.#matchesSelectables(entry.labels, entry.fields) && this.#matchesIdentity(entry.namespace, entry.name);
  }

  /**
   * Maps a change to a watch event. An object that starts to match is ADDED, and one that stops matching is DELETED.
   */
  eventOf(change: ChangeEvent): 'ADDED' | 'MODIFIED' | 'DELETED' | undefined {
    const { entry, kind } = change;
    if (!entry) return undefined;
    const { namespace, name } = entry.name ? entry : splitKey(change.key);
    if (!this.#matchesIdentity(namespace, name)) return undefined;
    const before = kind !== 'added' && this.#matchesSelectables(change.previous?.labels, change.previous?.fields);
    const after = kind !== 'deleted' && this.#matchesSelectables(entry.labels, entry.fields);
    if (after) return before ? 'MODIFIED' : 'ADDED';
    return before ? 'DELETED' : undefined;
  }
}
