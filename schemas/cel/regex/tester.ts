import type { Meter } from '../values/meter.js';
import { assertionHolds, kindOf, OUTSIDE, type Program } from './program.js';

/** A DFA state: the active instructions at one text position, and the transitions computed so far. */
interface State {
  readonly at: readonly number[];
  readonly before: number;
  readonly ascii: (State | undefined)[];
  readonly others: Map<number, State>;
}

/**
 * The size of a pattern's state cache, in stored numbers: a few hundred kB. Few patterns need more than a tenth of it.
 * A pattern that exceeds it gets slower, but uses no more memory.
 */
const CACHE_SIZE_MAX = 20_000;
const STEP_COST = 0.1;
const STATE_COST = 1;
const NO_TRANSITIONS: readonly undefined[] = Array.from({ length: 128 });

/** Tests whether a text contains a match, using a lazily built DFA. The time is proportional to the text length. */
export class Tester {
  private readonly matched: State = this.stateOf([], OUTSIDE);
  private states = new Map<string, State>();
  private initial = this.stateOf([], OUTSIDE);
  private readonly seen: Uint32Array;
  private generation = 0;
  private cacheSpaceLeft = CACHE_SIZE_MAX;

  constructor(private readonly program: Program) {
    this.seen = new Uint32Array(program.instructions.length);
  }

  test(text: string, meter?: Meter): boolean {
    let state = this.initial;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      const code = unit < 0xd800 || unit > 0xdbff ? unit : text.codePointAt(i)!;
      if (code > 0xffff) i++;
      const known = code < 128 ? state.ascii[code] : state.others.get(code);
      state = known ?? this.advance(state, code, meter);
      if (state === this.matched) return true;
    }
    return (state.others.get(OUTSIDE) ?? this.advance(state, OUTSIDE, meter)) === this.matched;
  }

  private advance(state: State, code: number, meter: Meter | undefined): State {
    const next = this.next(state, code, meter);
    if (code >= 0 && code < 128) state.ascii[code] = next;
    else if (this.cacheSpaceLeft > 0) {
      this.cacheSpaceLeft -= 4;
      state.others.set(code, next);
    }
    return next;
  }

  /** A match may begin anywhere, so the start instruction is always active. */
  private next(state: State, code: number, meter: Meter | undefined): State {
    const { instructions, start } = this.program;
    this.generation++;
    const pending = [...state.at, start];
    const reached: number[] = [];
    let steps = 0;
    while (pending.length > 0) {
      const at = pending.pop()!;
      if (this.seen[at] === this.generation) continue;
      this.seen[at] = this.generation;
      steps++;
      const instruction = instructions[at]!;
      if ('done' in instruction) return this.matched;
      if ('first' in instruction) pending.push(instruction.second, instruction.first);
      else if ('set' in instruction) {
        if (code !== OUTSIDE && instruction.set.has(code)) reached.push(instruction.next);
      } else if (assertionHolds(instruction.assertion, state.before, code)) pending.push(instruction.next);
    }
    meter?.charge(STATE_COST + steps * STEP_COST);
    return this.internState(reached, kindOf(code));
  }

  private internState(reached: number[], before: number): State {
    const at = [...new Set(reached)].sort((a, b) => a - b);
    const key = `${before}:${at.join()}`;
    const known = this.states.get(key);
    if (known) return known;
    if (this.cacheSpaceLeft <= 0) {
      this.cacheSpaceLeft = CACHE_SIZE_MAX;
      this.states = new Map();
      this.initial = this.stateOf([], OUTSIDE); // The old initial state would keep the dropped states alive.
    }
    const state = this.stateOf(at, before);
    this.states.set(key, state);
    this.cacheSpaceLeft -= state.ascii.length + 2 * at.length;
    return state;
  }

  private stateOf(at: readonly number[], before: number): State {
    return { at, before, ascii: NO_TRANSITIONS.slice(), others: new Map() };
  }
}
