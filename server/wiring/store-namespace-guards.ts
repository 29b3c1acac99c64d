import { type GuardOwners, NamespaceGuards } from '../../runtime/reconcile/namespace-guards.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { TextCache } from '../../schemas/meta/text-cache.js';

/** No admitted write is in flight for this many hours. */
const CLOSED_SWEEPS = 24;
/** Bounds how long one swap blocks the store. */
const SWAP_GUARDS_MAX = 256;
const SHARED_NAMES_MAX = 64;

/** Sets a guard for a namespace's UID in a type's store, after which creates in that namespace are rejected. */
export class StoreNamespaceGuards extends NamespaceGuards {
  /** The embedded store keeps a namespace's guard in memory for a day, once per type, so the types share its name. */
  readonly #names = new TextCache<string>(SHARED_NAMES_MAX);

  constructor(private readonly store: SnapshotStore) {
    super();
  }

  close(type: string, namespaceUid: string): Promise<void> {
    let name = this.#names.get(namespaceUid);
    if (!name) this.#names.set(namespaceUid, (name = `closed/${namespaceUid}`));
    return this.store.setGuards(type, new Map([[name, '1']]));
  }

  async sweep(types: readonly string[], findOwners: () => Promise<GuardOwners>): Promise<void> {
    const stored = new Map<string, ReadonlyMap<string, string>>();
    for (const type of new Set([...types, ...(await this.store.types())]))
      stored.set(type, await this.store.guards(type));
    // Read after the guards, so that the owner of a new guard is not taken for deleted.
    const owners = await findOwners();
    for (const [type, guards] of stored) {
      const due = [...guards].filter(([name, value]) => valueAfterSweep(name, value, owners) !== value);
      while (due.length > 0) {
        const seen = due.splice(-SWAP_GUARDS_MAX);
        const next = new Map(seen.map(([name, value]) => [name, valueAfterSweep(name, value, owners)]));
        // If a guard has been set again meanwhile, its batch waits for the next sweep.
        await this.store.swapGuards(type, next, new Map(seen));
      }
    }
  }
}

/**
 * A closed guard's value counts sweeps, from 1. Unlike a timer, the count survives restarts, and unlike a date, it does
 * not expire when the clock is set forward. A node's guard can go at once, because bindings require it to be present.
 */
function valueAfterSweep(name: string, value: string, { uids, nodes }: GuardOwners): string | null {
  const owner = name.slice(name.lastIndexOf('/') + 1);
  if (name.startsWith('node/')) return nodes.has(owner) ? value : null;
  if (!name.startsWith('closed/') || uids.has(owner)) return value;
  return Number(value) > CLOSED_SWEEPS ? null : String(Number(value) + 1);
}
