/**
 * A model of the scripts that keep a type's index in Redis (runtime/snapshots/redis/index-scripts.ts). Hosts read and
 * build it with their real code. It does not model a store that restarts.
 */
import { changedMembers, keyOfMember, membersOf } from '../../../runtime/snapshots/redis/index-members.js';
import { BEGIN_INDEX, COUNT_INDEX, FILL_INDEX, READ_INDEX } from '../../../runtime/snapshots/redis/index-scripts.js';
import { buildIndex, IndexReader } from '../../../runtime/snapshots/redis/redis-index.js';
import type { RedisScript } from '../../../runtime/snapshots/redis/redis-script.js';
import type { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { CommitEntry, SnapshotStore, StoredSnapshot } from '../../../runtime/snapshots/snapshot-store.js';
import { STORE_LIMITS } from '../../../runtime/snapshots/store-limits.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { Connection } from './store-server.js';

export type BuildStep = 'begun' | 'partly filled' | 'complete';
export type IndexedReads = Required<Pick<SnapshotStore, 'load' | 'ensureIndex' | 'countIndexed'>>;

interface Index {
  /** Identifies the build, or is '' once the index is complete. */
  build: string;
  size: number;
  readonly members: Set<string>;
}

const HEAD_BYTES = 18;

export class SimulatedIndex {
  /** Called when the store has carried out a step, before the host learns of it. */
  onStep: (life: SimProcess, type: string, step: BuildStep) => void = () => {};
  readonly #indexes = new Map<string, Index>();
  #builds = 0;

  constructor(
    private readonly world: World,
    private readonly store: MemoryStore,
  ) {}

  isComplete(type: string): boolean {
    return this.#indexes.get(type)?.build === '';
  }

  /** Has the effect of a commit by a release that keeps no index. */
  invalidate(type: string): void {
    this.#indexes.delete(type);
  }

  committed(type: string, entry: CommitEntry): void {
    const index = this.#indexes.get(type);
    if (!index) return;
    for (const [i, member] of changedMembers(type, entry).entries()) {
      if (entry.write.kind === 'put') add(index, member, i === 0 && !entry.expected);
      else if (index.members.delete(member) && i === 0) index.size--;
    }
  }

  /** Returns what replaces these methods of the process's store. */
  connect(life: SimProcess, connection: Connection): IndexedReads {
    // Scoped, so that a build stops when its host dies.
    const { scan, read, write } = life.scoped({
      scan: (type: string, slots?: readonly number[]) => connection.pages(() => this.store.load(type, slots)),
      read: (script: RedisScript, type: string, args: readonly unknown[]) =>
        connection.call('index', () => this.#read(script, type, args)),
      write: (script: RedisScript, type: string, args: readonly unknown[]) =>
        connection.call('index', () => this.#write(life, script, type, args)),
    });
    const readerOf = (type: string) => new IndexReader({ read }, type, STORE_LIMITS);
    return {
      load: (type, slots, part) => (part && !slots ? readerOf(type).load(part, () => scan(type)) : scan(type, slots)),
      countIndexed: (type, namespace, countMax) => readerOf(type).count(namespace, countMax),
      ensureIndex: (type) =>
        buildIndex({ type, scan: () => scan(type), write: (script, args) => write(script, type, args) }),
    };
  }

  async #read(script: RedisScript, type: string, args: readonly unknown[]): Promise<unknown> {
    if (script !== READ_INDEX && script !== COUNT_INDEX) return this.#readObjects(type, args.slice(1) as string[]);
    const index = this.#indexes.get(type);
    if (index?.build !== '') return null;
    if (script === READ_INDEX) await this.#checkComplete(type, index);
    const members = membersInRange(index, args as [string, string, number]);
    return script === COUNT_INDEX ? [index.size, members.length] : members.map((member) => Buffer.from(member));
  }

  async #readObjects(type: string, bucketsAndKeys: readonly string[]): Promise<unknown[]> {
    const keys = bucketsAndKeys.filter((_, i) => i % 2 === 1);
    const found = await Promise.all(keys.map((key) => this.store.get(type, key)));
    return [keys.length, ...found.flatMap((snapshot) => (snapshot ? rowOf(snapshot) : []))];
  }

  async #write(life: SimProcess, script: RedisScript, type: string, args: readonly unknown[]): Promise<unknown> {
    if (script === BEGIN_INDEX) return this.#begin(life, type);
    if (script !== FILL_INDEX) throw new Error('the model lacks this script');
    const [build, , isLast, objects] = args as [string, string, number, string];
    const index = this.#indexes.get(type);
    if (index?.build !== build) return 0;
    for (const [, key, members] of JSON.parse(objects) as [string, string, string[]][])
      if (await this.store.get(type, key)) for (const [i, member] of members.entries()) add(index, member, i === 0);
    if (isLast) {
      index.build = '';
      await this.#checkComplete(type, index);
    }
    this.onStep(life, type, isLast ? 'complete' : 'partly filled');
    return 1;
  }

  #begin(life: SimProcess, type: string): [build: string, generation: string] | null {
    if (this.isComplete(type)) return null;
    if (!this.#indexes.has(type)) this.#indexes.set(type, { build: `${++this.#builds}`, size: 0, members: new Set() });
    this.onStep(life, type, 'begun');
    return [this.#indexes.get(type)!.build, '0'];
  }

  async #checkComplete(type: string, { members, size }: Index): Promise<void> {
    const stored: StoredSnapshot[] = [];
    for await (const page of this.store.load(type)) stored.push(...page);
    const missing = stored.flatMap((snapshot) => membersOf(type, snapshot)).filter((member) => !members.has(member));
    if (missing.length > 0 || size !== stored.length)
      this.world.broken(
        'a complete index has every object',
        `${type}: it counts ${size} of ${stored.length}, and lacks [${missing.map(keyOfMember).join()}]`,
      );
  }
}

function add(index: Index, member: string, isCounted: boolean): void {
  if (isCounted && !index.members.has(member)) index.size++;
  index.members.add(member);
}

/** Like ZRANGE BYLEX, for a maximum that is excluded. */
function membersInRange({ members }: Index, [min, max, count]: [string, string, number]): string[] {
  const isAboveMin = (member: string): boolean => (min[0] === '[' ? member >= min.slice(1) : member > min.slice(1));
  return [...members]
    .filter((member) => isAboveMin(member) && member < max.slice(1))
    .sort()
    .slice(0, count);
}

function rowOf({ key, bytes, slot, revision, storeGeneration }: StoredSnapshot): Buffer[] {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt16LE(slot, 0);
  head.writeDoubleLE(revision, 2);
  head.writeDoubleLE(storeGeneration, 10);
  return [Buffer.from(key), Buffer.from(bytes), head];
}
