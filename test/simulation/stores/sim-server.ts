/** One of several store servers. Each copy of a type is a memory store of its own, behind a mark. */
import { type MemoryBackup, MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { MoveMark } from '../../../runtime/snapshots/servers/store-server.js';
import {
  type CommitEntry,
  type CommitOutcome,
  type Newest,
  type RecordedOwner,
  type SnapshotStore,
  StoreUnavailableError,
} from '../../../runtime/snapshots/snapshot-store.js';
import type { AuditedEntry, HostAudit } from '../hosts/host-audit.js';

export interface Copy {
  mark: MoveMark;
  store: MemoryStore;
  isDue: boolean;
  /** Whether a move or `requireBump` has voided the claims. A bump voids them in the store itself. */
  isVoid: boolean;
  /** An earlier state to which a restart may revert. It is never older than the last mark or bump. */
  earlier?: { readonly backup: MemoryBackup; readonly log: readonly AuditedEntry[] } | undefined;
}

export interface SimServerDependencies {
  readonly audit: HostAudit;
  readonly createStore: () => MemoryStore;
  readonly isAlive: (incarnation: string) => boolean;
  /** Called when a type starts to need a generation bump, and when it has had one. */
  readonly onGeneration: (type: string, event: 'due' | 'bumped') => void;
}

export class SimServer {
  /** The number of the current server process. */
  run = 1;
  isAway = false;
  readonly records = new Map<string, Uint8Array>();
  readonly copies = new Map<string, Copy>();

  constructor(
    readonly name: string,
    private readonly dependencies: SimServerDependencies,
  ) {}

  copyOf(type: string): Copy {
    const store = (): MemoryStore => this.dependencies.createStore();
    if (!this.copies.has(type))
      this.copies.set(type, { mark: { move: 0, state: 'serving' }, store: store(), isDue: false, isVoid: false });
    return this.copies.get(type)!;
  }

  /** Throws StoreUnavailableError if the type has moved away. */
  readable(type: string): MemoryStore {
    const { mark, store } = this.copyOf(type);
    if (mark.state === 'gone' || mark.state === 'incoming') throw new StoreUnavailableError(`${type} has moved`);
    return store;
  }

  isWritable(type: string): boolean {
    const { mark, isDue } = this.copyOf(type);
    return mark.state === 'serving' && !isDue;
  }

  crash(): void {
    this.isAway = true;
    this.run++;
    for (const { store } of this.copies.values()) store.crash();
  }

  start(): void {
    this.isAway = false;
    for (const [type, { mark }] of this.copies) if (mark.state === 'serving') this.#makeDue(type);
  }

  #makeDue(type: string): void {
    const copy = this.copyOf(type);
    copy.store.reopen('', false);
    copy.isDue = true;
    copy.earlier = undefined;
    this.dependencies.onGeneration(type, 'due');
  }

  async swapMark(type: string, seen: MoveMark, next: MoveMark): Promise<boolean> {
    const copy = this.copyOf(type);
    if (copy.mark.move !== seen.move || copy.mark.state !== seen.state) return false;
    copy.mark = next;
    copy.earlier = undefined;
    copy.isVoid ||= next.state !== 'serving';
    if (next.state === 'incoming' || next.state === 'gone') copy.store = this.dependencies.createStore();
    if (next.state === 'serving' && seen.state !== 'serving') this.#makeDue(type);
    await copy.store.close(); // Flushes the commits that were accepted before.
    return true;
  }

  requireBump(types: readonly string[]): void {
    for (const type of types.filter((each) => this.copies.has(each))) {
      this.#makeDue(type);
      this.copyOf(type).isVoid = true;
    }
  }

  async bump(type: string, seenGeneration: number): Promise<void> {
    const copy = this.copyOf(type);
    if (copy.mark.state !== 'serving' || !copy.isDue) return;
    Object.assign(copy, { isDue: false, isVoid: false });
    this.dependencies.onGeneration(type, 'bumped');
    await Promise.all([copy.store.bumpGeneration([type], seenGeneration), copy.store.close()]);
  }

  async newest(type: string): Promise<Newest> {
    const isWritable = this.isWritable(type);
    const { storeGeneration, revision } = (await this.copyOf(type).store.newest([type])).get(type)!;
    return { runId: `${this.name}-${this.run}`, storeGeneration, revision, ...(isWritable ? {} : { raiseDue: true }) };
  }

  async owner(type: string, slot: number): Promise<RecordedOwner> {
    const { store, isVoid } = this.copyOf(type);
    const owner = await store.owner(type, slot);
    return isVoid ? { ...owner, token: undefined, leaseExpired: true } : owner;
  }

  async claim(...args: Parameters<SnapshotStore['claim']>): ReturnType<SnapshotStore['claim']> {
    const [type, , , seen] = args;
    if (!this.isWritable(type)) return new Map();
    const { audit, isAlive } = this.dependencies;
    const tokens = await this.copyOf(type).store.claim(...args);
    for (const [slot, token] of tokens) audit.granted(type, slot, token, (other) => !!seen && isAlive(other));
    return tokens;
  }

  release(type: string, slots: readonly number[], incarnation: string): Promise<void> {
    this.dependencies.audit.released(type, slots, incarnation);
    return this.copyOf(type).store.release(type, slots, incarnation);
  }

  async commit(type: string, entries: readonly CommitEntry[]): Promise<readonly CommitOutcome[]> {
    if (!this.isWritable(type)) return entries.map(() => ({ kind: 'generation' }));
    const outcomes = await this.copyOf(type).store.commit(type, entries);
    for (const [i, outcome] of outcomes.entries())
      if (outcome.kind === 'committed') this.dependencies.audit.accepted(type, entries[i]!, outcome);
    return outcomes;
  }
}
