/** Checks what no single key shows: references between services and resources, conflicts, and dependency cycles. */
import { childOf, type Entries, entriesOf, itemsOf, quote, reject, textOf, type Tree } from './text/tree.js';

export const RESOURCE_KINDS = ['networks', 'volumes', 'secrets', 'configs', 'models'] as const;
type ResourceKind = (typeof RESOURCE_KINDS)[number];

const below = (tree: Tree | undefined, path: string): Tree | undefined => path.split('.').reduce(childOf, tree);

/** Returns the name of each resource that the service uses, and where it does. */
export function referencesOf(service: Tree, kind: ResourceKind): (readonly [name: string, use: Tree])[] {
  if (kind === 'networks' || kind === 'models') return [...entriesOf(childOf(service, kind))];
  const uses = [...itemsOf(childOf(service, kind)), ...itemsOf(below(service, `build.${kind}`))];
  return uses
    .filter((use) => kind !== 'volumes' || (childOf(use, 'type')?.value === 'volume' && childOf(use, 'source')))
    .map((use) => [textOf(childOf(use, 'source')), use]);
}

/** `model` has only the enabled services. Throws ComposeError. */
export function checkConsistency(model: Tree, disabled: Entries): void {
  const services = entriesOf(childOf(model, 'services'));
  const containerNames = new Map<string, string>();
  for (const [name, service] of services) {
    checkReferences(service, model);
    checkDependencies(service, services, disabled);
    checkConflicts(service);
    checkMountTargets(service);
    const containerName = childOf(service, 'container_name');
    if (!containerName) continue;
    const owner = containerNames.get(textOf(containerName));
    if (owner !== undefined) reject(containerName, `the service ${quote(owner)} has the same container name`);
    containerNames.set(textOf(containerName), name);
  }
  checkCycles(services);
}

function checkReferences(service: Tree, model: Tree): void {
  for (const kind of RESOURCE_KINDS)
    for (const [name, use] of referencesOf(service, kind)) {
      if (childOf(childOf(model, kind), name)) continue;
      const hint = kind === 'volumes' ? ', or start a path with "./"' : '';
      reject(use, `undefined ${kind.slice(0, -1)} ${quote(name)}: declare it in the top-level "${kind}"${hint}`);
    }
}

function checkDependencies(service: Tree, services: Entries, disabled: Entries): void {
  for (const [name, dependency] of entriesOf(childOf(service, 'depends_on'))) {
    if (services.has(name)) continue;
    if (!disabled.has(name)) reject(dependency, `depends on the undefined service ${quote(name)}`);
    const profile = textOf(itemsOf(childOf(disabled.get(name), 'profiles'))[0]);
    if (childOf(dependency, 'required')?.value)
      reject(dependency, `depends on the disabled service ${quote(name)}: enable the profile ${quote(profile)}`);
  }
  for (const context of entriesOf(below(service, 'build.additional_contexts')).values()) {
    const [, name] = /^service:(.*)$/s.exec(textOf(context)) ?? [];
    if (name !== undefined && !childOf(services.get(name) ?? disabled.get(name), 'build'))
      reject(context, `${quote(name)} is not a service with a "build" section`);
  }
}

/** Keys that mean the same, and so must agree. */
const SYNONYMS = [
  ['scale', 'deploy.replicas'],
  ['cpus', 'deploy.resources.limits.cpus'],
  ['mem_limit', 'deploy.resources.limits.memory'],
  ['mem_reservation', 'deploy.resources.reservations.memory'],
  ['pids_limit', 'deploy.resources.limits.pids'],
] as const;

function checkConflicts(service: Tree): void {
  const get = (path: string) => below(service, path);
  if (!get('image') && !get('build') && !get('provider')) reject(service, 'needs an "image" or a "build" section');
  if (get('network_mode') && get('networks')) reject(get('network_mode')!, 'cannot be combined with "networks"');
  for (const [key, path] of SYNONYMS)
    if (get(key) && get(path) && get(key)!.value !== get(path)!.value)
      reject(get(key)!, `differs from ${path}: set only one`);
  if (get('container_name') && Number((get('scale') ?? get('deploy.replicas'))?.value) > 1)
    reject(get('container_name')!, 'cannot be combined with more than one replica');
  const platforms = itemsOf(get('build.platforms')).map(textOf);
  if (get('platform') && platforms.length > 0 && !platforms.includes(textOf(get('platform'))))
    reject(get('platform')!, 'must be one of build.platforms');
  for (const rule of itemsOf(get('develop.watch')))
    if (textOf(childOf(rule, 'action')).startsWith('sync') && !childOf(rule, 'target'))
      reject(rule, 'the key "target" is required');
}

function checkMountTargets(service: Tree): void {
  const targets = new Set<string>();
  for (const mount of [...itemsOf(childOf(service, 'tmpfs')), ...itemsOf(childOf(service, 'volumes'))]) {
    const target = textOf(childOf(mount, 'target')) || textOf(mount).split(':')[0]!;
    if (targets.has(target)) reject(mount, `${quote(target)} is already mounted by "tmpfs"`);
    targets.add(target);
  }
}

/** A depth-first search with its own stack, since a chain of dependencies may be long. */
function checkCycles(services: Entries): void {
  const finished = new Set<string>();
  const visit = (name: string) => ({ name, rest: entriesOf(childOf(services.get(name), 'depends_on')).entries() });
  for (const start of services.keys()) {
    const stack = [visit(start)];
    const open = new Set([start]);
    for (let top = stack.at(-1); top; top = stack.at(-1)) {
      const [name, dependency] = top.rest.next().value ?? [];
      if (name === undefined) {
        finished.add(top.name);
        open.delete(top.name);
        stack.pop();
      } else if (open.has(name)) {
        reject(dependency!, `dependency cycle: ${[...[...open].slice([...open].indexOf(name)), name].join(' → ')}`);
      } else if (!finished.has(name)) {
        open.add(name);
        stack.push(visit(name));
      }
    }
  }
}
