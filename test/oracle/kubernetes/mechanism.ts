/** What both we and Kubernetes' own code can be asked. */
import { seededPick } from '../../harness/any-fields.js';

/** A whole number below its argument. */
export type Pick = (below: number) => number;

export interface Mechanism<Question = unknown> {
  /** Also of the file with the recorded answers. */
  readonly name: string;
  /** The folder of the Go program that is asked; `go` where absent. */
  readonly program?: 'go' | 'kubelet' | 'syntax';
  /** So many are recorded. */
  readonly cases: number;
  /** The same question for the same number for ever: recorded answers depend on it. */
  ask(number: number): Question;
  /** As `go/` words it. */
  answer(question: Question): string | Promise<string>;
}

export const oneOf = <T>(pick: Pick, choices: readonly T[]): T => choices[pick(choices.length)]!;

/** Some of them, in any order. */
export function someOf<T>(pick: Pick, choices: readonly T[]): T[] {
  const left = [...choices];
  return Array.from({ length: pick(choices.length + 1) }, () => left.splice(pick(left.length), 1)[0]!);
}

/** Differs between mechanisms, and between neighbours. */
export const picksFor = (number: number, name: string): Pick =>
  seededPick(Math.imul(number + 1, 0x9e3779b1) ^ name.length);

/** JSON with sorted keys, as Go writes maps. */
export function sortedJson(value: unknown): string {
  if (typeof value !== 'object' || value === null || value instanceof Number) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(sortedJson).join(',')}]`;
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${sortedJson((value as Record<string, unknown>)[key])}`).join(',')}}`;
}

/** An error's words instead of an answer. Anything but an error for clients is thrown on. */
export function orRefusal(answer: () => string, isRefusal: (error: unknown) => error is Error, said?: string): string {
  try {
    return answer();
  } catch (error) {
    if (isRefusal(error)) return said ?? error.message;
    throw error;
  }
}
