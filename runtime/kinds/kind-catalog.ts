/**
 * The kinds that a process knows: the built-in ones, and custom types as their CRDs are created, changed and deleted.
 * Listeners are notified of every change.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { byPreference } from '../../schemas/meta/version-order.js';
import type { CustomType } from './custom-type.js';

export interface GroupVersion {
  readonly group: string;
  readonly version: string;
  readonly kinds: readonly KindDefinition[];
}

/**
 * Called after the catalog has changed. `before` is the type's previous definition, or undefined if the type is new.
 */
export type KindListener = (type: string, before: CustomType | undefined) => void;

export class KindCatalog {
  readonly #custom = new Map<string, CustomType>();
  readonly #listeners = new Set<KindListener>();
  readonly #builtInTypes: ReadonlySet<string>;
  #index: CatalogIndex | undefined;
  #groupVersions: readonly GroupVersion[] | undefined;
  #offered: (defined: ReadonlyMap<string, CustomType>) => readonly KindDefinition[] = () => [];

  /** `builtIn` must be in discovery order. `hidden` kinds are stored like the others but not served. */
  constructor(
    private readonly builtIn: readonly KindDefinition[],
    private readonly hidden: readonly KindDefinition[] = [],
  ) {
    this.#builtInTypes = new Set([...builtIn, ...hidden].map(({ type }) => type));
  }

  /** All served kinds, one per version: the built-in ones first, then the others by group and version preference. */
  get kinds(): readonly KindDefinition[] {
    return this.#currentIndex.kinds;
  }

  /** One kind for each type in the store. */
  get stored(): readonly KindDefinition[] {
    return this.#currentIndex.stored;
  }

  /** The group versions that discovery lists, including those added by `offer`. */
  get groupVersions(): readonly GroupVersion[] {
    this.#groupVersions ??= groupByVersion([
      ...this.builtIn,
      ...[...this.kinds.slice(this.builtIn.length), ...this.#offered(this.#custom)].sort(compareKinds),
    ]);
    return this.#groupVersions;
  }

  /** Registers types whose CRDs are created on first use. Until then they appear only in discovery. */
  offer(missing: (defined: ReadonlyMap<string, CustomType>) => readonly KindDefinition[]): void {
    this.#offered = missing;
    this.#groupVersions = undefined;
  }

  /** Returns the storage version of a type. */
  byType(type: string): KindDefinition | undefined {
    return this.#currentIndex.byType.get(type);
  }

  /** Returns the storage version of a kind. Used to resolve owner references, which may name any version. */
  byGroupAndKind(group: string, kind: string): KindDefinition | undefined {
    return this.#currentIndex.byKind.get(`${group}/${kind}`);
  }

  /** Returns all served versions of a type; none for a hidden type. */
  versionsOf(type: string): readonly KindDefinition[] {
    return this.#currentIndex.kinds.filter((kind) => kind.type === type);
  }

  /** Looks up a kind by the group, version and plural name in a URL. */
  byResource(group: string, version: string, plural: string): KindDefinition | undefined {
    return this.#currentIndex.byPlural.get(apiVersionOf({ group, version }))?.get(plural);
  }

  get customTypes(): ReadonlyMap<string, CustomType> {
    return this.#custom;
  }

  customType(type: string): CustomType | undefined {
    return this.#custom.get(type);
  }

  /** Adds or replaces a custom type, or removes it if `custom` is undefined. Built-in types cannot be replaced. */
  setCustomType(type: string, custom: CustomType | undefined): void {
    const before = this.#custom.get(type);
    if (this.#builtInTypes.has(type) || before === custom) return;
    if (custom) this.#custom.set(type, custom);
    else this.#custom.delete(type);
    this.#index = undefined;
    this.#groupVersions = undefined;
    for (const listener of this.#listeners) listener(type, before);
  }

  /** Registers a listener, and returns a function that removes it. */
  onChange(listener: KindListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The index is rebuilt lazily, because many CRDs may arrive at once. */
  get #currentIndex(): CatalogIndex {
    this.#index ??= buildIndex(this.builtIn, this.hidden, [...this.#custom.values()]);
    return this.#index;
  }
}

interface CatalogIndex {
  readonly kinds: readonly KindDefinition[];
  readonly stored: readonly KindDefinition[];
  readonly byType: ReadonlyMap<string, KindDefinition>;
  /** Storage versions by `group/Kind`. */
  readonly byKind: ReadonlyMap<string, KindDefinition>;
  /** By apiVersion, then by plural. */
  readonly byPlural: ReadonlyMap<string, ReadonlyMap<string, KindDefinition>>;
}

const groupByVersion = (kinds: readonly KindDefinition[]): readonly GroupVersion[] =>
  Array.from(Map.groupBy(kinds, apiVersionOf).values(), (all) => ({
    group: all[0]!.group,
    version: all[0]!.version,
    kinds: all,
  }));

function buildIndex(
  builtIn: readonly KindDefinition[],
  hidden: readonly KindDefinition[],
  custom: readonly CustomType[],
): CatalogIndex {
  const served = custom.flatMap((type) => type.served).sort(compareKinds);
  const kinds = [...builtIn, ...served];
  const stored = [
    ...builtIn.filter((kind) => kind.stored && !kind.conversion),
    ...hidden,
    ...custom.map((type) => type.stored).sort(compareKinds),
  ];
  const groups = Map.groupBy(kinds, apiVersionOf);
  const byType = new Map([...builtIn.filter((kind) => !kind.conversion), ...stored].map((kind) => [kind.type, kind]));
  return {
    kinds,
    stored,
    byType,
    byKind: new Map([...kinds, ...stored].map((kind) => [`${kind.group}/${kind.kind}`, byType.get(kind.type)!])),
    byPlural: new Map([...groups].map(([name, all]) => [name, new Map(all.map((kind) => [kind.plural, kind]))])),
  };
}

export const isOwnGroup = (group: string): boolean => `.${group}`.endsWith('.troupe.dev');

/** kubectl resolves an ambiguous name, such as `helmcharts`, to the first group. Troupe's must not shadow a user's. */
const compareGroups = (a: string, b: string): number => Number(isOwnGroup(a)) - Number(isOwnGroup(b)) || compare(a, b);

const compareKinds = (a: KindDefinition, b: KindDefinition): number =>
  compareGroups(a.group, b.group) || byPreference(a.version, b.version) || compare(a.plural, b.plural);

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
