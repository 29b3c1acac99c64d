import type { Meter } from '../values/meter.js';
import { assertionHolds, OUTSIDE, type Program } from './program.js';

const CHARACTER_COST = 0.3;
const THREAD_COST = 0.05;

/** The active threads in priority order: each one's instruction (`at`) and start offset in the text (`from`). */
class Threads {
  readonly at: number[] = [];
  readonly from: number[] = [];

  clear(): void {
    this.at.length = 0;
    this.from.length = 0;
  }
}

/** Finds the bounds of a match with a Pike VM, in time proportional to the text length times the pattern length. */
export class Finder {
  private here = new Threads();
  private there = new Threads();
  /** Marks the instructions that have been visited at the current character. */
  private readonly seen: Uint32Array;
  private generation = 0;

  constructor(private readonly program: Program) {
    this.seen = new Uint32Array(program.instructions.length);
  }

  /** Returns the leftmost match at or after `start` as [start, end], with Perl's preference among alternatives. */
  find(text: string, start: number, meter: Meter): [number, number] | undefined {
    let match: [number, number] | undefined;
    let code = start < text.length ? text.codePointAt(start)! : OUTSIDE;
    this.here.clear();
    this.generation++;
    this.addThreads(this.here, this.program.start, start, start === 0 ? OUTSIDE : text.codePointAt(start - 1)!, code);
    for (let i = start; ;) {
      const after = i + (code > 0xffff ? 2 : 1);
      const next = after < text.length ? text.codePointAt(after)! : OUTSIDE;
      meter.charge(CHARACTER_COST + this.here.at.length * THREAD_COST);
      const end = this.step(code, next);
      if (end !== undefined) match = [end, i];
      if (code === OUTSIDE) return match;
      if (!match)
        // Keep starting threads until the leftmost match is found.
        this.addThreads(this.there, this.program.start, after, code, next);
      else if (this.there.at.length === 0) return match;
      [this.here, this.there] = [this.there, this.here];
      i = after;
      code = next;
    }
  }

  /** Consumes one character. If a match ends before that character, returns the match's start offset. */
  private step(code: number, next: number): number | undefined {
    const { here, there } = this;
    there.clear();
    this.generation++;
    for (let rank = 0; rank < here.at.length; rank++) {
      const instruction = this.program.instructions[here.at[rank]!]!;
      if ('done' in instruction) return here.from[rank]; // The remaining threads have lower priority.
      if ('set' in instruction && code !== OUTSIDE && instruction.set.has(code)) {
        this.addThreads(there, instruction.next, here.from[rank]!, code, next);
      }
    }
    return undefined;
  }

  /** Adds a thread for every instruction that is reachable from `start` without consuming a character. */
  private addThreads(into: Threads, start: number, from: number, before: number, after: number): void {
    const pending = [start];
    while (pending.length > 0) {
      const at = pending.pop()!;
      if (this.seen[at] === this.generation) continue;
      this.seen[at] = this.generation;
      const instruction = this.program.instructions[at]!;
      if ('first' in instruction) pending.push(instruction.second, instruction.first);
      else if (!('assertion' in instruction)) {
        into.at.push(at);
        into.from.push(from);
      } else if (assertionHolds(instruction.assertion, before, after)) pending.push(instruction.next);
    }
  }
}
