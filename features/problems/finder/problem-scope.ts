/** The objects that one search for problems may read, with their owners and Events. */
import { controllerOf, type Event, keyOf } from '../../../schemas/meta/object.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { ProblemObject } from '../../../schemas/problems/problem.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { type EventQuery, type ListLookup, type Lookup, MINUTE, timeOr } from './finding.js';

export interface ProblemQuery {
  /** Cluster-scoped objects are searched only without it. */
  readonly namespace?: string | undefined;
  /** Whether the user may list a kind in a namespace, or in all of them. */
  mayList(kind: KindDefinition, namespace: string | undefined): Promise<boolean>;
}

/** Longer than the longest back-off between two attempts that record an Event. */
const EVENT_AGE_MAX_MS = 20 * MINUTE;
/** The kinds between a pod and its top-level owner. */
const INTERMEDIATE_TYPES: Readonly<Record<string, string>> = { ReplicaSet: 'replicasets.apps', Job: 'jobs.batch' };

const timeOf = (event: Event): number => timeOr(event, event.lastTimestamp);

function memoize<V>(known: Map<string, V>, key: string, create: () => V): V {
  if (!known.has(key)) known.set(key, create());
  return known.get(key)!;
}

export class ProblemScope {
  /** The types that the user may list nowhere. */
  readonly forbidden = new Set<string>();
  readonly #caches = new Map<string, Promise<ResourceCache>>();
  readonly #decisions = new Map<string, Promise<boolean>>();
  #events: Promise<ReadonlyMap<string | undefined, readonly CacheEntry[]>> | undefined;

  constructor(
    private readonly caches: ResourceCaches,
    private readonly kinds: Pick<KindCatalog, 'byType'>,
    private readonly query: ProblemQuery,
  ) {}

  /** Returns the objects that the user may list. */
  async list(type: string): Promise<readonly CacheEntry[]> {
    const kind = this.kinds.byType(type);
    const { namespace } = this.query;
    if (!kind || (!kind.namespaced && namespace !== undefined)) return [];
    if (await this.#mayList(kind, undefined)) return (await this.#cacheOf(type)).list(namespace);
    const lists: (readonly CacheEntry[])[] = [];
    const namespaces = await this.#cacheOf('namespaces');
    const candidates = namespace === undefined ? namespaces.list() : [namespaces.get(namespace) ?? []].flat();
    for (const { name, uid } of kind.namespaced ? candidates : []) {
      if (!(await this.#mayList(kind, name))) continue;
      const entries = (await this.#cacheOf(type)).list(name);
      // The permission was for the namespace as it was before, not for a successor with the same name.
      if (namespaces.get(name)?.uid === uid) lists.push(entries);
    }
    if (lists.length === 0) this.forbidden.add(type);
    return lists.flat();
  }

  /** Whether the query covers the namespace, or the whole cluster without one, and the user may list the type there. */
  async includes(type: string, namespace: string | undefined): Promise<boolean> {
    const kind = this.kinds.byType(type);
    return kind !== undefined && (this.query.namespace ?? namespace) === namespace && this.#mayList(kind, namespace);
  }

  /** Checks no permission. Returns undefined if the type is not served. */
  async load(type: string): Promise<ResourceCache | undefined> {
    return this.kinds.byType(type) && this.#cacheOf(type);
  }

  readonly lookup: Lookup = async (type, key) => (await this.load(type))?.get(key)?.object;
  readonly listLookup: ListLookup = async (type, namespace) => (await this.load(type))?.list(namespace) ?? [];

  /** Follows controller references as far as the user may read them. */
  async ownerOf(kind: string, { namespace, name, ties }: CacheEntry): Promise<ProblemObject> {
    const owner = kind === 'Pod' || kind === 'Job' ? controllerOf({ metadata: ties }) : undefined;
    if (!owner) return { kind, namespace, name };
    const type = Object.hasOwn(INTERMEDIATE_TYPES, owner.kind) ? INTERMEDIATE_TYPES[owner.kind]! : '';
    const definition = this.kinds.byType(type);
    const isReadable =
      definition && ((await this.#mayList(definition, undefined)) || (await this.#mayList(definition, namespace)));
    const parent = isReadable ? (await this.#cacheOf(type)).get(keyOf(namespace, owner.name)) : undefined;
    const top = (parent?.uid === owner.uid && controllerOf({ metadata: parent.ties })) || owner;
    return { kind: top.kind, namespace, name: top.name };
  }

  /** Returns the message of the object's latest recent Event that matches. Events are loaded on first use. */
  async eventOf(entry: CacheEntry, query: EventQuery, nowMs: number): Promise<string | undefined> {
    const [latest] = await this.#eventsOf(entry, query);
    const applies = latest && nowMs - timeOf(latest) < EVENT_AGE_MAX_MS && query.reasons.includes(latest.reason ?? '');
    return applies ? latest.message?.trim() : undefined;
  }

  /** Returns the start of the unbroken series of matching Events that reaches `sinceMs`, or else that time. */
  async startOf(entry: CacheEntry, query: EventQuery, sinceMs: number): Promise<number> {
    let startMs = sinceMs;
    for (const event of await this.#eventsOf(entry, query))
      if (startMs - timeOf(event) < EVENT_AGE_MAX_MS) startMs = Math.min(startMs, timeOr(event, event.firstTimestamp));
    return startMs;
  }

  /** Newest first. */
  async #eventsOf({ uid, namespace }: CacheEntry, query: EventQuery): Promise<Event[]> {
    const { reasons, clearedBy = [], prefix = '' } = query;
    this.#events ??= this.list('events').then((all) =>
      Map.groupBy(all, ({ fields }) => fields?.['involvedObject.uid']),
    );
    return ((await this.#events).get(uid) ?? [])
      .filter(
        (entry) => entry.namespace === namespace && [...reasons, ...clearedBy].includes(entry.fields?.['reason'] ?? ''),
      )
      .map(({ object }) => object as Event)
      .filter((event) => (event.message ?? '').startsWith(prefix))
      .sort((a, b) => timeOf(b) - timeOf(a));
  }

  #mayList(kind: KindDefinition, namespace: string | undefined): Promise<boolean> {
    return memoize(this.#decisions, `${kind.type}/${namespace ?? ''}`, () => this.query.mayList(kind, namespace));
  }

  #cacheOf(type: string): Promise<ResourceCache> {
    return memoize(this.#caches, type, async () => {
      const cache = await this.caches.of(type);
      await cache.fresh();
      return cache;
    });
  }
}
