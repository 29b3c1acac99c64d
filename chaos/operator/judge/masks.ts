/** The fields that are not compared: those that vary without any fault, and those that the user ignores. Pure. */
import type { IgnoreRule } from '../scenario/scenario.js';
import { type Fields, isBelow } from './object-fields.js';

/** From the outermost. */
function* parentsOf(path: string): Generator<string> {
  for (const { index } of path.matchAll(/(?<=.)[.[]/g)) yield path.slice(0, index);
}

/** If no other run has the field, returns the innermost part around it that one of them has. */
function findOwnPart(path: string, others: readonly Fields[]): string | undefined {
  const isShared = (part: string): boolean =>
    others.some((fields) => [...fields.keys()].some((it) => isBelow(it, part)));
  if (isShared(path)) return undefined;
  return [...parentsOf(path)].findLast(isShared);
}

export const matchesRule = ({ kind, name }: IgnoreRule, id: string): boolean =>
  id.toLowerCase().startsWith(`${kind.toLowerCase()} `) && (name === undefined || id.split(/[ /]/).at(-1) === name);

export class Masks {
  /** By object. These fields must exist, with any value. */
  readonly #values = new Map<string, Set<string>>();
  /** By object. Nothing at or below these counts. An empty path is the whole object. */
  readonly #parts = new Map<string, Set<string>>();

  constructor(private readonly rules: readonly IgnoreRule[]) {}

  /** `runs` are the fields of one object after the same step. */
  learn(id: string, runs: readonly Fields[]): void {
    for (const path of new Set(runs.flatMap((fields) => [...fields.keys()]))) {
      const values = new Set(runs.map((fields) => fields.get(path)));
      if (values.size > 1) add(values.has(undefined) ? this.#parts : this.#values, id, path);
    }
    // If every run has a key of its own in some map or list, the next one will have another.
    const [first = [], ...others] = runs.map((fields, i) =>
      [...fields.keys()]
        .filter((path) => this.#parts.get(id)?.has(path))
        .map((path) => findOwnPart(path, runs.toSpliced(i, 1))),
    );
    for (const part of first) if (part && others.every((parts) => parts.includes(part))) add(this.#parts, id, part);
  }

  addPart(id: string, path: string): void {
    add(this.#parts, id, path);
  }

  hidesPart(id: string, path: string): boolean {
    const ignored = this.rules.filter((rule) => matchesRule(rule, id)).map((rule) => rule.path);
    return [...ignored, ...(this.#parts.get(id) ?? [])].some((part) => isBelow(path, part));
  }

  hidesValue(id: string, path: string): boolean {
    return this.#values.get(id)?.has(path) ?? false;
  }

  /** What was learned, by object. */
  get learned(): Record<string, string[]> {
    const ids = [...new Set([...this.#values.keys(), ...this.#parts.keys()])].sort();
    const pathsOf = (id: string): string[] => {
      const all = [...new Set([...(this.#values.get(id) ?? []), ...(this.#parts.get(id) ?? [])])];
      return all
        .filter((path) => !all.some((other) => other !== path && isBelow(path, other)))
        .map((it) => it || '.')
        .sort();
    };
    return Object.fromEntries(ids.map((id) => [id, pathsOf(id)]));
  }
}

function add(masks: Map<string, Set<string>>, id: string, path: string): void {
  masks.set(id, (masks.get(id) ?? new Set<string>()).add(path));
}
