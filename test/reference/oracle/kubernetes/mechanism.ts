/** A behavior that can be queried in both Troupe and Kubernetes' own code. */
import { seededPick } from '../../../harness/fixtures/any-fields.js';

/** Returns an integer below its argument. */
export type Pick = (below: number) => number;

export interface Mechanism<Question = unknown> {
  /** Also names the file of recorded answers. */
  readonly name: string;
  /** The directory of the Go program to query. Defaults to `go`. */
  readonly program?: 'go' | 'kubelet' | 'syntax';
  /** The number of recorded cases. */
  readonly cases: number;
  /** A number must always yield the same question, because the recorded answers depend on it. */
  ask(number: number): Question;
  /** Returns Troupe's answer in the format of the Go program. */
  answer(question: Question): string | Promise<string>;
}

export const oneOf = <T>(pick: Pick, choices: readonly T[]): T => choices[pick(choices.length)]!;

/** Returns a random subset in random order. */
export function someOf<T>(pick: Pick, choices: readonly T[]): T[] {
  const left = [...choices];
  return Array.from({ length: pick(choices.length + 1) }, () => left.splice(pick(left.length), 1)[0]!);
}

/** The seed differs between mechanisms, and between consecutive numbers. */
export const picksFor = (number: number, name: string): Pick =>
  seededPick(Math.imul(number + 1, 0x9e3779b1) ^ name.length);

/** JSON with sorted keys, as Go writes maps. */
export function sortedJson(value: unknown): string {
  if (typeof value !== 'object' || value === null || value instanceof Number) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(sortedJson).join(',')}]`;
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${sortedJson((value as Record<string, unknown>)[key])}`).join(',')}}`;
}

/** Returns the answer, or the message of a client error. Other errors are rethrown. */
export function orRefusal(answer: () => string, isRefusal: (error: unknown) => error is Error, said?: string): string {
  try {
    return answer();
  } catch (error) {
    if (isRefusal(error)) return said ?? error.message;
    throw error;
  }
}
