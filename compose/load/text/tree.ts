/** The loader's working form of a document: immutable values that remember where they were written. */
import { ComposeError, type KeyPath, type Position } from '../../project.js';
import type { Budget } from './budget.js';

export interface Origin extends Position {
  /** The key in its file, such as `services.web.ports[0]`. */
  readonly key: string;
}

export type Scalar = string | number | boolean | null;
export type Entries = ReadonlyMap<string, Tree>;

export interface Tree {
  readonly value: Scalar | readonly Tree[] | Entries;
  /** For the value of a mapping's entry, this is the line of its key. */
  readonly at: Origin;
  /** For a number, how Compose prints it where it needs a string. */
  readonly printed?: string;
  /** `!reset` removes the value that this one is merged over, and `!override` replaces it. */
  readonly tag?: 'reset' | 'override';
}

export const isMapping = (tree: Tree | undefined): boolean => tree?.value instanceof Map;
export const isList = (tree: Tree | undefined): boolean => Array.isArray(tree?.value);

const noEntries: Entries = new Map();
/** Empty for anything but a mapping. */
export const entriesOf = (tree: Tree | undefined): Entries => (isMapping(tree) ? (tree!.value as Entries) : noEntries);
/** Empty for anything but a list. */
export const itemsOf = (tree: Tree | undefined): readonly Tree[] => (isList(tree) ? (tree!.value as Tree[]) : []);
export const childOf = (tree: Tree | undefined, key: string): Tree | undefined => entriesOf(tree).get(key);

/** Empty for anything but a string, a number or a boolean. */
export function textOf(tree: Tree | undefined): string {
  return tree === undefined || typeof tree.value === 'object' ? '' : (tree.printed ?? String(tree.value));
}

/** Returns a mapping with the given entries added, or removed where they are undefined. */
export function withEntries(tree: Tree, changes: Iterable<readonly [string, Tree | undefined]>): Tree {
  const entries = new Map(entriesOf(tree));
  for (const [key, child] of changes) {
    if (child) entries.set(key, child);
    else entries.delete(key);
  }
  return { ...tree, value: entries };
}

export const mapEntries = (tree: Tree, change: (child: Tree, key: string) => Tree | undefined): Tree =>
  withEntries(
    tree,
    [...entriesOf(tree)].map(([key, child]) => [key, change(child, key)]),
  );

export type Literal = Scalar | readonly Literal[] | { readonly [key: string]: Literal | undefined };

/** Builds the long form of a short syntax, all of which has the short form's origin. */
export function treeOf(literal: Literal, at: Origin): Tree {
  if (literal === null || typeof literal !== 'object') return { value: literal, at };
  if (Array.isArray(literal)) return { value: literal.map((item) => treeOf(item, at)), at };
  const present = Object.entries(literal).filter(([, child]) => child !== undefined);
  return { value: new Map(present.map(([key, child]) => [key, treeOf(child!, at)])), at };
}

export function toPlain(tree: Tree): unknown {
  if (isList(tree)) return itemsOf(tree).map(toPlain);
  if (!isMapping(tree)) return tree.value;
  return Object.fromEntries([...entriesOf(tree)].map(([key, child]) => [key, toPlain(child)]));
}

/** Returns a copy without tags, and without the values that are tagged `!reset`. */
export function withoutTags(tree: Tree, budget: Budget): Tree {
  budget.spend(tree.at, textOf(tree).length);
  const { tag: _tag, ...untagged } = tree;
  if (isList(tree)) return { ...untagged, value: itemsOf(tree).map((item) => withoutTags(item, budget)) };
  if (!isMapping(tree)) return untagged;
  return mapEntries(untagged, (child) => (child.tag === 'reset' ? undefined : withoutTags(child, budget)));
}

/** Returns the origin of the value at `path`, or of its nearest ancestor. */
export function originOf(tree: Tree, [step, ...rest]: KeyPath): Origin {
  if (step === undefined) return tree.at;
  const child = isList(tree) ? itemsOf(tree)[Number(step)] : childOf(tree, String(step));
  return child ? originOf(child, rest) : tree.at;
}

/** Throws ComposeError: `FILE:LINE: KEY: PROBLEM`. */
export function reject({ at }: Pick<Tree, 'at'>, problem: string): never {
  throw new ComposeError(at.key === '' ? problem : `${at.key}: ${problem}`, at);
}

/** Quotes a value for a message, on one line and shortened. */
export const quote = (text: string): string => JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text);
