/** Adds what a merged project implies: the default network, dependencies, names, and the content of variable files. */
import { type Scope, withVariables } from './documents.js';
import { withDefaults } from './model/collections.js';
import { type Assignment, parseEnvFile } from './text/env-file.js';
import { childOf, entriesOf, itemsOf, mapEntries, textOf, type Tree, treeOf, withEntries } from './text/tree.js';

export function addDefaults(model: Tree, name: string, scope: Scope): Tree {
  const services = mapEntries(childOf(model, 'services') ?? treeOf({}, model.at), (each) =>
    completeService(each, scope),
  );
  const usesDefault = [...entriesOf(services).values()].some((each) => childOf(childOf(each, 'networks'), 'default'));
  const declared = childOf(model, 'networks');
  const networks = usesDefault ? withDefaults(declared ?? treeOf({}, model.at), { default: { ipam: {} } }) : declared;
  const withNames = (resources: Tree | undefined) =>
    resources &&
    mapEntries(resources, (each, key) =>
      withDefaults(each, { name: childOf(each, 'external') ? key : `${name}_${key}` }),
    );
  return withEntries(model, [
    ['name', { value: name, at: (childOf(model, 'name') ?? model).at }],
    ['services', services],
    ['networks', withNames(networks)],
    ...['volumes', 'secrets', 'configs'].map((kind) => [kind, withNames(childOf(model, kind))] as const),
  ]);
}

function completeService(service: Tree, scope: Scope): Tree {
  const hasNetwork = childOf(service, 'network_mode') ?? childOf(service, 'provider');
  const build = childOf(service, 'build');
  return withEntries(hasNetwork ? service : withDefaults(service, { networks: { default: null } }), [
    ['depends_on', dependenciesOf(service)],
    ['build', build && withEntries(build, [['args', resolveArguments(childOf(build, 'args'), scope)]])],
  ]);
}

/** An argument without a value takes that of the variable, or is left out. */
function resolveArguments(args: Tree | undefined, scope: Scope): Tree | undefined {
  const set = args && mapEntries(withVariables(args, scope), (child) => (child.value === null ? undefined : child));
  return entriesOf(set).size > 0 ? set : undefined;
}

/** A service also depends on those that it links to, or whose namespaces or volumes it shares. */
function dependenciesOf(service: Tree): Tree | undefined {
  const declared = childOf(service, 'depends_on');
  const all = new Map(entriesOf(declared));
  const imply = (from: Tree, name: string, restart?: true) => {
    if (!all.has(name)) all.set(name, treeOf({ condition: 'service_started', required: true, restart }, from.at));
  };
  for (const link of itemsOf(childOf(service, 'links'))) imply(link, textOf(link).split(':')[0]!, true);
  for (const key of ['network_mode', 'ipc', 'pid', 'uts']) {
    const mode = childOf(service, key);
    if (mode && textOf(mode).startsWith('service:')) imply(mode, textOf(mode).slice('service:'.length), true);
  }
  for (const from of itemsOf(childOf(service, 'volumes_from')))
    if (!textOf(from).startsWith('container:')) imply(from, textOf(from).split(':')[0]!);
  const [first] = all.values();
  return first && { value: all, at: (declared ?? first).at };
}

/** Replaces `env_file` and `label_file` with their content. The service's own entries win. */
export async function readVariableFiles(service: Tree, scope: Scope): Promise<Tree> {
  const withEnvironment = await readInto(service, 'environment', 'env_file', scope);
  return readInto(withEnvironment, 'labels', 'label_file', scope);
}

async function readInto(service: Tree, key: string, filesKey: string, { session, variables }: Scope): Promise<Tree> {
  const files = childOf(service, filesKey);
  if (!files) return service;
  const own = childOf(service, key);
  const read = new Map<string, Assignment>();
  const lookup = (name: string): string | undefined => {
    if (key === 'labels') return undefined;
    const written = childOf(own, name)?.value;
    return variables.get(name) ?? (typeof written === 'string' ? written : undefined);
  };
  for (const entry of itemsOf(files)) {
    const file = textOf(childOf(entry, 'path') ?? entry);
    if (childOf(entry, 'required')?.value === false && !(await session.kindOf(file, entry.at))) continue;
    const source = {
      file,
      bytes: await session.read(file, entry.at),
      isRaw: childOf(entry, 'format')?.value === 'raw',
    };
    parseEnvFile(source, read, lookup, session);
  }
  const fromFiles = [...read].map(([name, { value, at }]): [string, Tree] => [
    name,
    { value, at: { ...at, key: name } },
  ]);
  const value = new Map([...fromFiles, ...entriesOf(own)]);
  return withEntries(service, [
    [filesKey, undefined],
    [key, value.size > 0 ? { value, at: (own ?? files).at } : undefined],
  ]);
}
