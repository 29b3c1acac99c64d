/**
 * Moves a type to another store server while it is in use (docs/concepts/protocol.md, Several store servers). To hosts
 * and readers, a move looks like a restart of the store that lost nothing.
 */
import type { Clock } from '../../process/clock.js';
import type { Newest, StoreType } from '../snapshot-store.js';
import { changeMark, type Servers, settleMove } from './settle-move.js';
import { assign, HOME, type Move, serverOf, type StoreMap, updateMap } from './store-map.js';
import type { CopyState, MoveMark, TypeCopy } from './store-server.js';

export interface MoveDependencies {
  readonly servers: Servers;
  readonly clock: Clock;
  /** `start` is the source's latest revision before anything is copied. */
  readonly openCopy: (move: Move, start: number) => TypeCopy;
}

const SIGN_OF_LIFE_EVERY_MS = 1_000;
/** Many times the pages of a full log. A copy that needs more is slower than the writes. */
const CHANGE_PAGES_MAX = 20_000;

/**
 * Resolves when the type is on `to`. After a failure it tries to end the move; if that fails too, the hosts end it. The
 * map then tells where the type is.
 */
export async function moveType(dependencies: MoveDependencies, type: StoreType, to: string): Promise<void> {
  const { servers, clock } = dependencies;
  const move = (await updateMap(servers(HOME), (map) => begin(map, type, to, clock.now()))).move!;
  try {
    await new TypeMove(dependencies, move).copyAndSwitch();
  } catch (error) {
    await settleMove(servers, move.number).catch(() => {});
    throw error;
  }
  await settleMove(servers, move.number);
}

/** The number is at least the time, so that it also exceeds those of moves that a restored map lacks. */
function begin(map: StoreMap, type: StoreType, to: string, nowMs: number): StoreMap {
  const from = serverOf(map, type);
  if (map.move) throw new Error(`${map.move.type} is being moved to ${map.move.to}: wait until that has ended`);
  if (to !== HOME && !map.servers.some(({ name }) => name === to)) throw new Error(`there is no store server ${to}`);
  if (from === to) throw new Error(`${type} is already on ${to}`);
  const number = Math.max(map.lastMove + 1, Math.floor(nowMs));
  return { ...map, lastMove: number, move: { number, type, from, to, phase: 'copying' } };
}

class TypeMove {
  #signMs: number;

  constructor(
    private readonly dependencies: MoveDependencies,
    private readonly move: Move,
  ) {
    this.#signMs = dependencies.clock.monotonic();
  }

  async copyAndSwitch(): Promise<void> {
    const { type, from, to, number } = this.move;
    const before = await this.#readSource();
    if (before.raiseDue) throw new Error(`no host has recovered ${type} on ${from} yet: check that a host is running`);
    await this.#mark(to, 'incoming', (seen) => seen.move < number);
    const copy = this.dependencies.openCopy(this.move, before.revision);
    for await (const _ of copy.copyObjects()) await this.#showLife();
    await this.#catchUp(copy);
    await this.#mark(from, 'frozen', (seen) => seen.move < number && seen.state === 'serving');
    await this.#catchUp(copy);
    await copy.copyFences();
    const after = await this.#readSource();
    // Otherwise the copy may contain writes that the source has lost.
    if (after.runId !== before.runId) throw new Error(`store server ${from} was restarted during the move`);
    await this.#mark(to, 'copied', (seen) => seen.move === number && seen.state === 'incoming');
    await this.#update((map) => ({ ...assign(map, type, to), move: { ...this.move, phase: 'switched' } }));
  }

  async #readSource(): Promise<Newest> {
    const { type, from } = this.move;
    return (await this.dependencies.servers(from).store.newest([type])).get(type)!;
  }

  async #catchUp(copy: TypeCopy): Promise<void> {
    for (let pages = 0; !(await copy.copyChanges()); pages++) {
      if (pages === CHANGE_PAGES_MAX) throw new Error(`${this.move.type} changes faster than it can be copied`);
      await this.#showLife();
    }
  }

  async #mark(server: string, state: CopyState, isExpected: (seen: MoveMark) => boolean): Promise<void> {
    const next = (seen: MoveMark): CopyState => {
      if (!isExpected(seen)) throw undoneError();
      return state;
    };
    const { type, number } = this.move;
    if (!(await changeMark(this.dependencies.servers(server), type, number, next))) throw undoneError();
  }

  async #showLife(): Promise<void> {
    const nowMs = this.dependencies.clock.monotonic();
    if (nowMs - this.#signMs < SIGN_OF_LIFE_EVERY_MS) return;
    this.#signMs = nowMs;
    await this.#update((map) => map);
  }

  async #update(change: (map: StoreMap) => StoreMap): Promise<void> {
    await updateMap(this.dependencies.servers(HOME), (map) => {
      if (map.move?.number !== this.move.number || map.move.phase !== 'copying') throw undoneError();
      return change(map);
    });
  }
}

const undoneError = (): Error => new Error('the move stalled, and another process has undone it');
