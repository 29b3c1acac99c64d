/**
 * The invariants of hosts that join and leave. It checks each commit, and checks each response against the states that
 * existed during its request.
 */
import type { CommitEntry, LogEntry, OwnerToken } from '../../../runtime/snapshots/snapshot-store.js';
import { decodeResourceVersion, encodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { World } from '../../../simulator/world/world.js';

export interface KeyState {
  /** When this state began. An undefined `resourceVersion` means that the object is absent. */
  readonly fromMs: number;
  readonly resourceVersion: string | undefined;
  readonly op: string | undefined;
}

/** A commit as recorded by the audit. */
export interface AuditedEntry {
  readonly entry: LogEntry;
  readonly resourceVersion: string;
  readonly op: string | undefined;
}

interface TypeAudit {
  /** The store's current log, without gaps, so every state of the type can be derived from it. */
  log: AuditedEntry[];
  /** The entries of `log`, by resourceVersion. */
  present: Map<string, AuditedEntry>;
  /** Every commit that was ever durable, including lost ones, by resourceVersion. */
  readonly ever: Map<string, AuditedEntry>;
  readonly keys: Map<string, KeyState[]>;
  generation: number;
  /** Maps a generation to the resourceVersion of the last commit before it. */
  readonly begins: Map<number, string | undefined>;
}

/** The content of a backup, to be passed to `restored`. */
export type AuditMark = ReadonlyMap<string, readonly AuditedEntry[]>;

const ABSENT: KeyState = { fromMs: 0, resourceVersion: undefined, op: undefined };

export class HostAudit {
  commits = 0;
  /** How many times the store lost its latest writes. */
  losses = 0;
  readonly #types = new Map<string, TypeAudit>();
  /** Maps an ask id, or the operation named in a written object, to the resourceVersion of its commit. */
  readonly #asks = new Map<string, string>();
  /** The newest token granted for each shard. */
  readonly #granted = new Map<string, OwnerToken>();
  readonly #grantedMs = new Map<string, number>();
  /** Every commit that was ever lost, even if a restored backup has since brought it back. */
  readonly #lost = new Set<string>();
  /** The currently recorded token of each shard: neither released nor invalidated. */
  readonly #held = new Map<string, OwnerToken>();

  constructor(private readonly world: World) {}

  durable(type: string, entries: readonly LogEntry[]): void {
    const audit = this.#of(type);
    for (const entry of entries) {
      const resourceVersion = encodeResourceVersion(entry);
      const where = `${type} ${resourceVersion}`;
      const newest = audit.log.at(-1)?.entry.revision ?? 0;
      if (entry.revision !== newest + 1) this.#broken('revisions are contiguous', `${where} follows ${newest}`);
      if (entry.storeGeneration < audit.generation) this.#broken('generations only grow', where);
      audit.generation = entry.storeGeneration;
      if (!audit.begins.has(entry.storeGeneration))
        audit.begins.set(entry.storeGeneration, audit.log.at(-1)?.resourceVersion);
      if (audit.ever.has(resourceVersion)) this.#broken('no resourceVersion is used twice', where);
      const op = opOf(entry);
      const audited = { entry, resourceVersion, op };
      audit.ever.set(resourceVersion, audited);
      audit.present.set(resourceVersion, audited);
      audit.log.push(audited);
      this.commits++;
      this.world.trace.add(`${where} ${entry.kind} ${entry.key ?? ''} ${op ?? ''}`);
      if (op !== undefined) this.#done(op, where);
      if (entry.key !== undefined) this.#add(audit, entry.key, this.#stateOf(audited));
    }
  }

  #add({ keys }: TypeAudit, key: string, state: KeyState): void {
    const states = keys.get(key);
    if (states) states.push(state);
    else keys.set(key, [ABSENT, state]);
  }

  #stateOf(audited: AuditedEntry | undefined): KeyState {
    const fromMs = this.world.elapsedMs;
    if (audited?.entry.kind !== 'put') return { fromMs, resourceVersion: undefined, op: audited?.op };
    return { fromMs, resourceVersion: audited.resourceVersion, op: audited.op };
  }

  /** Captures the durable state, for a backup taken now. */
  mark(): AuditMark {
    return new Map([...this.#types].map(([type, { log }]) => [type, log.slice()]));
  }

  /** Records that the store lost everything after these revisions (0 for unlisted types). */
  tailLost(survived: ReadonlyMap<string, number>): void {
    const upTo = (type: string, log: readonly AuditedEntry[]) =>
      log.filter(({ entry }) => entry.revision <= (survived.get(type) ?? 0));
    this.restored(new Map([...this.#types].map(([type, { log }]) => [type, upTo(type, log)])));
  }

  /**
   * Records that the store was restored to exactly this backup. Later commits are lost, and previously lost ones may
   * reappear.
   */
  restored(mark: AuditMark): void {
    this.losses++;
    for (const [type, audit] of this.#types) {
      audit.log = [...(mark.get(type) ?? [])];
      const before = audit.present;
      audit.present = new Map(audit.log.map((audited) => [audited.resourceVersion, audited]));
      for (const resourceVersion of before.keys())
        if (!audit.present.has(resourceVersion)) this.#lost.add(`${type} ${resourceVersion}`);
      const states = new Map<string, AuditedEntry>();
      for (const audited of audit.log) if (audited.entry.key !== undefined) states.set(audited.entry.key, audited);
      for (const key of audit.keys.keys()) this.#add(audit, key, this.#stateOf(states.get(key)));
    }
    for (const [id, where] of this.#asks) if (this.#lost.has(where)) this.#asks.delete(id);
    this.#granted.clear();
    this.voided();
  }

  /** Records that the server granted a claim. `isLiving` returns whether an incarnation's lease is still valid. */
  granted(type: string, slot: number, token: OwnerToken, isLiving: (incarnation: string) => boolean): void {
    const before = this.#granted.get(`${type}#${slot}`);
    const held = this.#held.get(`${type}#${slot}`);
    if (held && held.incarnation !== token.incarnation && isLiving(held.incarnation))
      this.#broken('a live owner keeps its shards', `${type}#${slot}: ${nameOf(held)}, then ${nameOf(token)}`);
    this.#held.set(`${type}#${slot}`, token);
    if (before && !isNewer(token, before))
      this.#broken('a token is granted once', `${type}#${slot}: ${nameOf(before)}, then ${nameOf(token)}`);
    this.#granted.set(`${type}#${slot}`, token);
    this.#grantedMs.set(`${type}#${slot}`, this.world.elapsedMs);
  }

  /** When the shard was last claimed. */
  grantedMs(type: string, slot: number): number {
    return this.#grantedMs.get(`${type}#${slot}`) ?? Number.NEGATIVE_INFINITY;
  }

  /** Records that the server released these shards from an incarnation. */
  released(type: string, slots: readonly number[], incarnation: string): void {
    for (const slot of slots)
      if (this.#held.get(`${type}#${slot}`)?.incarnation === incarnation) this.#held.delete(`${type}#${slot}`);
  }

  /** Invalidates all claims, after a generation bump or a change of server. */
  voided(): void {
    this.#held.clear();
  }

  /** Records that the server accepted an entry with this token. */
  accepted(
    type: string,
    { slot, token, askId, write }: CommitEntry,
    version: { readonly storeGeneration: number; readonly revision: number },
  ): void {
    if (token.storeGeneration !== version.storeGeneration)
      this.#broken(
        'a generation bump invalidates all claims',
        `${type}#${slot}: ${nameOf(token)} in generation ${version.storeGeneration}`,
      );
    const newest = this.#granted.get(`${type}#${slot}`);
    if (newest && isNewer(newest, token))
      this.#broken('a stale token never commits', `${type}#${slot}: ${nameOf(token)} after ${nameOf(newest)}`);
    if (askId !== undefined && write.kind !== 'check') this.#done(askId, `${type} ${encodeResourceVersion(version)}`);
  }

  #done(id: string, where: string): void {
    const first = this.#asks.get(id);
    if (first !== undefined && first !== where)
      this.#broken('a retried ask is applied once', `${id}: ${first} and ${where}`);
    this.#asks.set(id, where);
  }

  /** Returns the commit of an ask, unless it was lost. */
  committedBy(askId: string): string | undefined {
    return this.#asks.get(askId);
  }

  wasLost(type: string, resourceVersion: string): boolean {
    return this.#lost.has(`${type} ${resourceVersion}`);
  }

  /** Returns every state that the object has had since `sinceMs`. */
  statesSince(type: string, key: string, sinceMs: number): KeyState[] {
    const states = this.#of(type).keys.get(key) ?? [ABSENT];
    const first = states.findLastIndex(({ fromMs }) => fromMs <= sinceMs);
    return states.slice(Math.max(0, first));
  }

  /** Returns the commit with this resourceVersion, if it is still in the log. */
  at(type: string, resourceVersion: string): LogEntry | undefined {
    return this.#of(type).present.get(resourceVersion)?.entry;
  }

  /** Returns the commit with this resourceVersion, even if it was lost. */
  everAt(type: string, resourceVersion: string): LogEntry | undefined {
    return this.#of(type).ever.get(resourceVersion)?.entry;
  }

  /** Returns the store's log of the type: `log(type)[i]` has revision `i + 1`. */
  log(type: string): readonly AuditedEntry[] {
    return this.#of(type).log;
  }

  /**
   * Returns the commit that a resourceVersion is based on: its own, or the last one before its generation. Returns
   * `start` if it precedes all commits, and undefined if its generation has no commits, so that the base is unknown.
   */
  standsOn(type: string, resourceVersion: string): string | undefined {
    const { ever, begins } = this.#of(type);
    if (ever.has(resourceVersion)) return resourceVersion;
    const { storeGeneration, revision } = decodeResourceVersion(resourceVersion)!;
    if (revision === 0) return 'start';
    const begin = begins.get(storeGeneration);
    return begin !== undefined && ever.get(begin)!.entry.revision === revision ? begin : undefined;
  }

  /** Whether the commit that a resourceVersion is based on is missing from the store. */
  isLost(type: string, resourceVersion: string): boolean {
    const standsOn = this.standsOn(type, resourceVersion);
    return standsOn !== undefined && standsOn !== 'start' && !this.#of(type).present.has(standsOn);
  }

  /**
   * Whether a client that saw this resourceVersion may get 410 Gone: only if that version or its generation was ever
   * lost.
   */
  mayBeGone(type: string, resourceVersion: string): boolean {
    const standsOn = this.standsOn(type, resourceVersion);
    if (standsOn === undefined) return this.losses > 0;
    if (standsOn === 'start') return false;
    // The generation itself may have been lost, along with the restart that began it.
    const isGenerationLost = standsOn !== resourceVersion && this.losses > 1;
    return this.wasLost(type, standsOn) || isGenerationLost;
  }

  newest(type: string): number {
    return this.#of(type).log.at(-1)?.entry.revision ?? 0;
  }

  /** Lists the existing objects as `key resourceVersion`, sorted by key. */
  present(type: string): string[] {
    return [...this.#of(type).keys]
      .map(([key, states]) => [key, states.at(-1)?.resourceVersion] as const)
      .filter(([, resourceVersion]) => resourceVersion !== undefined)
      .map(([key, resourceVersion]) => `${key} ${resourceVersion}`)
      .sort();
  }

  keys(type: string): string[] {
    return [...this.#of(type).keys.keys()];
  }

  #of(type: string): TypeAudit {
    let audit = this.#types.get(type);
    if (!audit) {
      audit = { log: [], present: new Map(), ever: new Map(), keys: new Map(), generation: 0, begins: new Map() };
      this.#types.set(type, audit);
    }
    return audit;
  }

  #broken(invariant: string, detail: string): void {
    this.world.broken(invariant, detail);
  }
}

const OP = /"op":"([^"]*)"/;

/** The operation that wrote this state. */
export const opOf = ({ bytes, kind }: Pick<LogEntry, 'bytes' | 'kind'>): string | undefined =>
  bytes && kind === 'put'
    ? OP.exec(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1'))?.[1]
    : undefined;

const isNewer = (a: OwnerToken, b: OwnerToken): boolean =>
  a.storeGeneration > b.storeGeneration || (a.storeGeneration === b.storeGeneration && a.epoch > b.epoch);

const nameOf = ({ storeGeneration, epoch, incarnation }: OwnerToken): string =>
  `${storeGeneration}.${epoch}.${incarnation}`;
