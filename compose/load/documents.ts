/** Reads the documents of Compose files, and substitutes their variables. */
import type { Position } from '../project.js';
import type { Source } from './model/shape.js';
import type { Session, Variables } from './session.js';
import { interpolate } from './text/interpolate.js';
import { isList, isMapping, itemsOf, mapEntries, type Tree } from './text/tree.js';
import { parseTrees } from './text/yaml-trees.js';

/** What the files of a project, or of an included project, have in common. */
export interface Scope {
  readonly session: Session;
  readonly directory: string;
  readonly variables: Variables;
}

export const sourceOf = ({ session, directory, variables }: Scope): Source => ({
  budget: session.budget,
  warn: session.warn,
  directory,
  home: variables.get('HOME'),
});

/** `at` is where the paths were written, for errors. */
export async function readDocuments(files: readonly string[], session: Session, at?: Position): Promise<Tree[]> {
  const documents: Tree[][] = [];
  for (const file of files) documents.push(parseTrees(file, await session.read(file, at), session));
  return documents.flat();
}

/** Only values are interpolated, and only after parsing, so a variable cannot change the document's structure. */
export function interpolateTree(tree: Tree, scope: Scope): Tree {
  if (isMapping(tree)) return mapEntries(tree, (child) => interpolateTree(child, scope));
  if (isList(tree)) return { ...tree, value: itemsOf(tree).map((item) => interpolateTree(item, scope)) };
  if (typeof tree.value !== 'string' || !tree.value.includes('$')) return tree;
  return { ...tree, value: interpolate(tree.value, (name) => scope.variables.get(name), tree.at, scope.session) };
}

/** Gives each name without a value that of the variable, if it is set. */
export const withVariables = (pairs: Tree, { variables, session }: Scope): Tree =>
  mapEntries(pairs, (child, name) => {
    const value = child.value === null ? variables.get(name) : undefined;
    session.budget.spend(child.at, value?.length);
    return value === undefined ? child : { ...child, value };
  });
