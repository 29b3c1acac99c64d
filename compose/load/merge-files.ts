/** Merges the documents of a project, with the projects that they include, into one tree in long syntax. */
import { posix } from 'node:path';
import { interpolateTree, readDocuments, type Scope, sourceOf, withVariables } from './documents.js';
import { ServiceFile } from './extends.js';
import { withDefaults } from './model/collections.js';
import { mergeWith, readWith, rejectType } from './model/shape.js';
import { includes, topLevel } from './model/top-level.js';
import { ENTRY_CHARACTERS } from './text/budget.js';
import {
  childOf,
  entriesOf,
  isMapping,
  itemsOf,
  mapEntries,
  reject,
  textOf,
  type Tree,
  withEntries,
  withoutTags,
} from './text/tree.js';

/** Symbolic links can hide a cycle. */
const INCLUDE_DEPTH_MAX = 50;
const RESOURCES = ['services', 'networks', 'volumes', 'secrets', 'configs', 'models'];

/** Returns undefined if there are no documents. `including` has the files whose `include` led here. */
export async function mergeDocuments(
  documents: readonly Tree[],
  scope: Scope,
  including: readonly string[] = [],
): Promise<Tree | undefined> {
  let model: Tree | undefined;
  for (const document of documents) {
    const next = await readDocument(interpolateTree(document, scope), scope, [...including, document.at.file]);
    model = withoutTags(mergeWith(topLevel, model, next), scope.session.budget);
  }
  const services = childOf(model, 'services');
  if (!services || !isMapping(services)) return model;
  return withEntries(model!, [['services', mapEntries(services, (each) => bindToScope(each, scope))]]);
}

async function readDocument(document: Tree, scope: Scope, including: readonly string[]): Promise<Tree> {
  const included = await readIncludes(document, scope, including);
  const services = childOf(document, 'services');
  if (services && !isMapping(services) && services.tag !== 'reset') rejectType(services, 'a mapping');
  const rest = withEntries(document, [
    ['include', undefined],
    ['services', isMapping(services) ? undefined : services],
  ]);
  const model = mergeWith(topLevel, included, readWith(topLevel, rest, sourceOf(scope)));
  if (!services || !isMapping(services)) return model;
  const includedServices = entriesOf(childOf(included, 'services'));
  const file = new ServiceFile(scope, entriesOf(services), includedServices);
  const resolved = new Map(includedServices);
  for (const name of entriesOf(services).keys()) resolved.set(name, await file.resolve(name));
  return withEntries({ ...model, at: document.at }, [['services', { ...services, value: resolved }]]);
}

async function readIncludes(document: Tree, scope: Scope, including: readonly string[]): Promise<Tree | undefined> {
  const written = childOf(document, 'include');
  if (!written || written.value === null) return undefined;
  let merged: Tree | undefined;
  for (const entry of itemsOf(includes.finish(includes.read(written, sourceOf(scope)), scope.session))) {
    const model = await readInclude(entry, scope, including);
    if (!model) continue;
    const resources = mapEntries(model, (child, key) => (RESOURCES.includes(key) ? child : undefined));
    for (const kind of entriesOf(merged).values())
      scope.session.budget.spend(entry.at, entriesOf(kind).size * ENTRY_CHARACTERS);
    // Unlike with several files, the earlier one wins.
    merged = merged ? mergeWith(topLevel, resources, merged) : resources;
  }
  return merged;
}

/** An included project has its own directory and `.env`, but the including project's variables win. */
async function readInclude(
  entry: Tree,
  { session, variables }: Scope,
  including: readonly string[],
): Promise<Tree | undefined> {
  const files = itemsOf(childOf(entry, 'path')).map(textOf);
  if (files.length === 0) reject(entry, 'needs a path');
  const repeated = files.find((file) => including.includes(file));
  if (repeated) reject(entry, `include cycle: ${[...including, repeated].join(' → ')}`);
  if (including.length > INCLUDE_DEPTH_MAX)
    reject(entry, `files include each other more than ${INCLUDE_DEPTH_MAX} deep`);
  const directory = textOf(childOf(entry, 'project_directory')) || posix.dirname(files[0]!);
  const named = itemsOf(childOf(entry, 'env_file')).map(textOf);
  const envFiles = named.length > 0 ? named : await session.defaultEnvFiles(directory);
  const scope = { session, directory, variables: await session.withEnvFiles(variables, envFiles, entry.at) };
  return mergeDocuments(await readDocuments(files, session, entry.at), scope, including);
}

/** Fills in what depends on the project that a service belongs to: the build context, and variables without a value. */
function bindToScope(service: Tree, scope: Scope): Tree {
  const change = (tree: Tree, key: string, edit: (child: Tree) => Tree) =>
    isMapping(childOf(tree, key)) ? withEntries(tree, [[key, edit(childOf(tree, key)!)]]) : tree;
  const withValues = change(service, 'environment', (pairs) => withVariables(pairs, scope));
  return change(withValues, 'build', (build) => withDefaults(build, { context: scope.directory }));
}
