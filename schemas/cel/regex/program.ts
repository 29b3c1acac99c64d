import type { Meter } from '../values/meter.js';
import type { CharacterSet } from './character-set.js';
import { type Assertion, PatternError, type Regex } from './syntax.js';

/** One matcher instruction: consume a character, check an assertion, fork (preferring `first`), or accept. */
export type Instruction =
  | { readonly set: CharacterSet; next: number }
  | { readonly assertion: Assertion; next: number }
  | { first: number; second: number }
  | { readonly done: true };

/** `x{1000}` expands to 1,000 copies of `x`, and each input character may cost one step per instruction. */
const INSTRUCTIONS_MAX = 10_000;
/** An empty group takes a step to compile, but emits no instruction. */
const STEPS_MAX = 10 * INSTRUCTIONS_MAX;
const STEP_COST = 0.2;

/** Execution begins at `start`. Instruction 0 accepts. */
export interface Program {
  readonly instructions: readonly Instruction[];
  readonly start: number;
}

/** Throws PatternError if the pattern is too large after its repetitions are expanded. */
export function compileRegex(regex: Regex, text: string, meter?: Meter): Program {
  const instructions: Instruction[] = [{ done: true }];
  let steps = 0;

  function add(instruction: Instruction): number {
    if (instructions.length >= INSTRUCTIONS_MAX) throw new PatternError('expression too large', text);
    return instructions.push(instruction) - 1;
  }

  const fork = (on: number, past: number, lazy: boolean) =>
    add(lazy ? { first: past, second: on } : { first: on, second: past });

  /** Compiles back to front: given the instruction that follows `part`, returns the first instruction of `part`. */
  function build(part: Regex, next: number): number {
    if (++steps > STEPS_MAX) throw new PatternError('expression too large', text);
    meter?.charge(STEP_COST);
    if (part.kind === 'set') return add({ set: part.set, next });
    if (part.kind === 'assertion') return add({ assertion: part.assertion, next });
    if (part.kind === 'sequence') return part.parts.reduceRight((after, inner) => build(inner, after), next);
    if (part.kind === 'repeat') return repeat(part, next);
    const starts = part.parts.map((inner) => build(inner, next));
    return starts.reduceRight((second, first) => add({ first, second }));
  }

  function repeat({ part, min, max, lazy }: Regex & { kind: 'repeat' }, next: number): number {
    let start = next;
    if (max === Infinity) {
      const loop = fork(next, next, lazy) as number;
      const body = build(part, loop);
      const instruction = instructions[loop] as { first: number; second: number };
      if (lazy) instruction.second = body;
      else instruction.first = body;
      start = loop;
    } else for (let i = min; i < max; i++) start = fork(build(part, start), next, lazy);
    for (let i = 0; i < min; i++) start = build(part, start);
    return start;
  }

  return { start: build(regex, 0), instructions };
}

const isWord = (code: number) =>
  (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) || code === 0x5f || (code >= 0x61 && code <= 0x7a);

/** Stands for the position before the start or after the end of the text. */
export const OUTSIDE = -1;

export function assertionHolds(assertion: Assertion, before: number, after: number): boolean {
  if (assertion === 'text start') return before === OUTSIDE;
  if (assertion === 'text end') return after === OUTSIDE;
  if (assertion === 'line start') return before === OUTSIDE || before === 10;
  if (assertion === 'line end') return after === OUTSIDE || after === 10;
  return (isWord(before) !== isWord(after)) === (assertion === 'word edge');
}

/** Reduces a character to the class that assertions distinguish: text boundary, newline, word or non-word. */
export function kindOf(code: number): number {
  return code === OUTSIDE || code === 10 ? code : isWord(code) ? 0x61 : 0x20;
}
