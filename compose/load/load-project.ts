/** Loads a Compose project as `docker compose config` does. */
import { posix } from 'node:path';
import { ComposeError, type LoadedProject, type LoadOptions, type LoadPorts, type Project } from '../project.js';
import { addDefaults, readVariableFiles } from './complete.js';
import { checkConsistency, RESOURCE_KINDS, referencesOf } from './consistency.js';
import { discover } from './discover.js';
import { interpolateTree, readDocuments, type Scope } from './documents.js';
import { mergeDocuments } from './merge-files.js';
import { topLevel } from './model/top-level.js';
import { Session } from './session.js';
import {
  childOf,
  entriesOf,
  itemsOf,
  mapEntries,
  originOf,
  quote,
  textOf,
  toPlain,
  type Tree,
  withEntries,
} from './text/tree.js';

/** Throws ComposeError for every problem with the options or the files. */
export async function loadProject(options: LoadOptions, ports: LoadPorts): Promise<LoadedProject> {
  const session = new Session(ports);
  const { files, directory, variables, profiles } = await discover(options, session);
  const documents = await readDocuments(files, session);
  const chosen = findChosenName(options.name, documents, { session, directory, variables });
  const name = chosen || nameAfter(directory);
  const scope = { session, directory, variables: new Map([...variables, ['COMPOSE_PROJECT_NAME', name]]) };
  const merged = await mergeDocuments(documents, scope);
  if (!merged || entriesOf(merged).size === 0)
    throw new ComposeError('the Compose file is empty', { file: files[0], line: 1 });
  const whole = addDefaults(topLevel.finish(merged, session)!, name, scope);

  const all = childOf(whole, 'services')!;
  const named = (options.services ?? []).flatMap((key) => itemsOf(childOf(childOf(all, key), 'profiles')));
  const active = [...profiles, ...named.map(textOf)];
  const disabled = entriesOf(mapEntries(all, (service) => (isEnabled(service, active) ? undefined : service)));
  const enabled = new Map<string, Tree>();
  for (const [key, service] of entriesOf(all))
    if (!disabled.has(key)) enabled.set(key, await readVariableFiles(service, scope));
  const model = withoutUnusedResources(withEntries(whole, [['services', { ...all, value: enabled }]]));
  checkConsistency(model, disabled);

  return {
    project: toPlain(model) as Project,
    isNamedAfterDirectory: chosen === '',
    directory,
    files,
    environment: Object.fromEntries(scope.variables),
    disabledServices: [...disabled.keys()],
    warnings: session.warnings,
    locate(path) {
      const { file, line } = originOf(model, path);
      return { file, line };
    },
    isWritten: (path) => originOf(model, path) !== originOf(model, path.slice(0, -1)),
  };
}

const normalizeName = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');

/** The option wins over `COMPOSE_PROJECT_NAME`, and that over the last `name`. Empty if there is none. */
function findChosenName(option: string | undefined, documents: readonly Tree[], scope: Scope): string {
  const given = option || scope.variables.get('COMPOSE_PROJECT_NAME');
  if (given && given !== normalizeName(given))
    throw new ComposeError(
      `invalid project name ${quote(given)}: use only lowercase letters, digits, "-" and "_", and start with a letter or digit`,
    );
  if (given) return given;
  const written = documents.map((document) => childOf(document, 'name')).findLast((name) => textOf(name) !== '');
  return normalizeName(textOf(written && interpolateTree(written, scope)));
}

function nameAfter(directory: string): string {
  const name = normalizeName(posix.basename(directory));
  if (name === '') throw new ComposeError(`cannot derive a project name from ${quote(directory)}: give a name`);
  return name;
}

function isEnabled(service: Tree, active: readonly string[]): boolean {
  const profiles = itemsOf(childOf(service, 'profiles')).map(textOf);
  return profiles.length === 0 || active.includes('*') || profiles.some((profile) => active.includes(profile));
}

function withoutUnusedResources(model: Tree): Tree {
  const services = [...entriesOf(childOf(model, 'services')).values()];
  return withEntries(
    model,
    RESOURCE_KINDS.map((kind) => {
      const used = new Set(services.flatMap((service) => referencesOf(service, kind).map(([name]) => name)));
      const declared = childOf(model, kind);
      const kept = declared && mapEntries(declared, (resource, name) => (used.has(name) ? resource : undefined));
      return [kind, entriesOf(kept).size > 0 ? kept : undefined];
    }),
  );
}
