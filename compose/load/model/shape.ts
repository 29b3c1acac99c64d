/**
 * A shape describes one key of the Compose specification: how it is written, how two files' values merge, and its final
 * form. Values are converted only after merging, because a later file may replace an invalid one.
 */
import { posix } from 'node:path';
import type { Reporter } from '../text/interpolate.js';
import {
  childOf,
  entriesOf,
  isList,
  isMapping,
  itemsOf,
  reject,
  toPlain,
  type Tree,
  withEntries,
} from '../text/tree.js';

export interface Source extends Reporter {
  /** Where relative paths start. */
  readonly directory: string;
  readonly home: string | undefined;
}

export interface Shape {
  /** Checks the structure, expands short syntax, and makes paths absolute. Is not called for null. */
  readonly read: (tree: Tree, source: Source) => Tree;
  /** Merges two results of `read`, neither of which is null. If absent, the later value wins. */
  readonly merge?: (base: Tree, over: Tree) => Tree;
  /** Checks and converts the merged value. Returns undefined to leave the key out. */
  readonly finish: (tree: Tree, reporter: Reporter) => Tree | undefined;
}

/** Null is kept until `finish`, because in an override file it means "no change". */
export const readWith = (shape: Shape, tree: Tree, source: Source): Tree =>
  tree.value === null ? tree : { ...shape.read(tree, source), tag: tree.tag };

/** The result keeps the tags of `over`, so that they also apply to files before the one that has `extends`. */
export function mergeWith(shape: Shape, base: Tree | undefined, over: Tree): Tree {
  if (base === undefined || base.value === null || over.tag) return over;
  if (over.value === null) return shape.merge === replace ? over : base;
  return shape.merge?.(base, over) ?? over;
}

/** As a shape's `merge`, lets even null replace the earlier value. */
export const replace = (_base: Tree, over: Tree): Tree => over;

/** For `x-` keys, and for values that the specification leaves open. */
export const anything: Shape = {
  read: (tree) => tree,
  merge(base, over) {
    if (isList(base) && isList(over)) return { ...base, value: appendNew(base, over) };
    if (!isMapping(base) || !isMapping(over)) return over;
    return withEntries(
      base,
      [...entriesOf(over)].map(([key, child]) => [key, mergeWith(anything, childOf(base, key), child)]),
    );
  },
  finish: (tree) => tree,
};

/** Returns the items of `base`, followed by those of `over` that it lacks. */
export function appendNew(base: Tree, over: Tree): Tree[] {
  const contentOf = (item: Tree) => JSON.stringify(toPlain(item));
  const added = new Map(itemsOf(over).map((item) => [contentOf(item), item]));
  for (const item of itemsOf(base)) added.delete(contentOf(item));
  return [...itemsOf(base), ...added.values()];
}

/** Adds a short syntax: `expand` turns it into the long one, and returns anything else unchanged. */
export const withShortSyntax = (shape: Shape, expand: (tree: Tree, source: Source) => Tree): Shape => ({
  ...shape,
  read: (tree, source) => shape.read(expand(tree, source), source),
});

/** Allows null, and leaves the key out for it. */
export const optional = (shape: Shape): Shape => ({
  ...shape,
  finish: (tree, reporter) => (tree.value === null ? undefined : shape.finish(tree, reporter)),
});

/** Allows null, and keeps it. */
export const nullable = (shape: Shape): Shape => ({
  ...shape,
  finish: (tree, reporter) => (tree.value === null ? tree : shape.finish(tree, reporter)),
});

/** Adds a last step to `finish`. */
export const refined = (shape: Shape, refine: (tree: Tree, reporter: Reporter) => Tree | undefined): Shape => ({
  ...shape,
  finish(tree, reporter) {
    const finished = shape.finish(tree, reporter);
    return finished && refine(finished, reporter);
  },
});

/** Leaves the key out if its value is `false`, `0`, `''` or an empty collection. */
export const unlessEmpty = (shape: Shape): Shape =>
  refined(shape, (tree) => {
    const { value } = tree;
    return (value instanceof Map ? value.size : Array.isArray(value) ? value.length : value) ? tree : undefined;
  });

export function rejectType(tree: Tree, expected: string): never {
  const { value } = tree;
  const actual = isList(tree)
    ? 'a list'
    : isMapping(tree)
      ? 'a mapping'
      : value === null
        ? 'empty'
        : `a ${typeof value}`;
  const needsQuotes = expected === 'a string' && value !== null && !isList(tree);
  return reject(tree, `must be ${expected}, but is ${actual}${needsQuotes ? ': put it in quotes' : ''}`);
}

/** An absolute path stays as written. */
export function absolutePath(path: string, { directory, home, budget }: Source): string {
  budget.spend({}, directory.length + (home?.length ?? 0));
  if (path.startsWith('~') && home) return posix.resolve(home, `./${path.slice(1)}`);
  return posix.isAbsolute(path) ? path : posix.resolve(directory, path);
}
