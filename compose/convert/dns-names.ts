/** Creates the Services through which services find each other by name, on any port. */
import { ALIASES_MAX, aliasError, aliasesText, DNS_ALIASES } from '../../schemas/stacks/dns-aliases.js';
import type { KeyPath } from '../project.js';
import type { Manifest } from './conversion.js';
import { type Membership, membershipsOf } from './networks.js';
import { manifestOf, selectorOf, type ServiceScope } from './scope.js';
import {
  ADDRESS_SERVICE,
  replicaPrefixOf,
  SINGLE_REPLICA,
  TASKS_PREFIX,
} from '../../schemas/stacks/service-address.js';
import { addressServiceOf, listedPortsOf } from './service-address.js';

interface DnsName {
  readonly name: string;
  readonly path: KeyPath;
  /** Undefined if the name is valid on all of the service's networks. */
  readonly network?: string;
}

interface Named {
  readonly scope: ServiceScope;
  readonly memberships: readonly Membership[];
  readonly names: readonly DnsName[];
}

/** Returns the names that `links` give to each service. */
function linkNames(scopes: readonly ServiceScope[]): Map<string, DnsName[]> {
  const byTarget = new Map<string, DnsName[]>();
  for (const { service, notices, at } of scopes) {
    service.links?.forEach((link, i) => {
      const [target = '', name] = link.split(':');
      if (name) byTarget.set(target, [...(byTarget.get(target) ?? []), { name, path: at('links', i) }]);
    });
    service.external_links?.forEach((link, i) => {
      const [target, name = target] = link.split(':');
      if (name === target) notices.warn('external-link', at('external_links', i));
      else notices.refuse('outside-container', at('external_links', i));
    });
  }
  return byTarget;
}

function namesOf(scope: ServiceScope, memberships: readonly Membership[], linked: readonly DnsName[]): DnsName[] {
  const { name, service, project, notices, at } = scope;
  const written: DnsName[] = [
    { name, path: at() },
    ...(['container_name', 'hostname'] as const).flatMap((key) =>
      service[key] ? { name: service[key], path: at(key) } : [],
    ),
    ...memberships.flatMap(({ key, aliases }) =>
      aliases.map((alias, i) => ({ name: alias, path: at('networks', key, 'aliases', i), network: key })),
    ),
    ...linked,
  ].map((entry) => ({ ...entry, name: entry.name.replace(/\.$/, '') }));
  const valid = written.filter((entry) => {
    const error = aliasError(entry.name);
    return !error || notices.refuse('invalid-value', entry.path, `the DNS name ${entry.name} ${error}`);
  });
  // Compose's name for the container, which configuration files often contain.
  const container = `${project.name}-${name}-1`;
  const hasContainerName = !service.container_name && !aliasError(container);
  return hasContainerName ? [...valid, { name: container, path: at() }] : valid;
}

/** Names are valid in the whole namespace, whereas Docker keeps those of different networks apart. */
function checkSharedNames(all: readonly Named[]): void {
  const owners = new Map<string, { scope: ServiceScope; networks: readonly string[] }>();
  for (const { scope, memberships, names } of all) {
    for (const { name, path, network } of names) {
      const networks = network === undefined ? memberships.map(({ key }) => key) : [network];
      const owner = owners.get(name.toLowerCase());
      if (!owner) owners.set(name.toLowerCase(), { scope, networks });
      else if (owner.scope !== scope && !networks.some((key) => owner.networks.includes(key)))
        scope.notices.warn('shared-name', path, name);
    }
  }
}

/** The names that Docker derives, the most useful first. */
function derivedNames({ scope: { name, service, project, mode, at }, memberships, names }: Named): DnsName[] {
  const onNetworks = (some: readonly Omit<DnsName, 'path'>[]) =>
    memberships.flatMap(({ key, network }) =>
      some.flatMap((one) =>
        (one.network ?? key) === key ? { name: `${one.name}.${network.name}`, network: key } : [],
      ),
    );
  const length = service.container_name ? 0 : Math.min(mode.replicas, ALIASES_MAX);
  const prefix = replicaPrefixOf(project.name, name);
  return [
    { name: TASKS_PREFIX + name },
    ...onNetworks([{ name }]),
    ...Array.from({ length }, (_, i) => ({ name: `${prefix}${i + 1}` })),
    ...onNetworks(names.filter((one) => !one.name.toLowerCase().startsWith(prefix))),
  ].flatMap((one) => (aliasError(one.name) ? [] : { ...one, path: at() }));
}

function aliasAnnotationsOf(memberships: readonly Membership[], names: readonly DnsName[]): Record<string, string> {
  const text = (list: readonly DnsName[]) => aliasesText(list.map(({ name }) => name));
  const shared = memberships
    .filter(({ isShared }) => isShared)
    .map(({ key, label }) => [label, text(names.filter(({ network = key }) => network === key))] as const);
  return { [DNS_ALIASES]: text(names), ...Object.fromEntries(shared) };
}

/** Derived names get the room that the file's own names leave. */
function aliasesOf(named: Named): Record<string, string> {
  const { scope, memberships } = named;
  const names = [...named.names];
  const fits = (list: readonly DnsName[]) =>
    Object.values(aliasAnnotationsOf(memberships, list)).join(',').split(',').length <= ALIASES_MAX;
  if (fits(names)) {
    for (const name of derivedNames(named).slice(0, 2 * ALIASES_MAX)) if (fits([...names, name])) names.push(name);
  } else scope.notices.refuse('too-many', scope.at('networks'), `${ALIASES_MAX} DNS names over all its networks`);
  return aliasAnnotationsOf(memberships, names);
}

function servicesOf(named: Named): Manifest[] {
  const { scope } = named;
  const address = addressServiceOf(scope);
  const annotations = {
    ...aliasesOf(named),
    [SINGLE_REPLICA]: String(scope.mode.replicas <= 1 && scope.mode.kind !== 'DaemonSet'),
    ...(address && { [ADDRESS_SERVICE]: address.metadata.name }),
  };
  // Compose resolves a name as soon as its container runs, healthy or not.
  const spec = {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: selectorOf(scope),
    ports: listedPortsOf(scope),
  };
  return [manifestOf(scope, 'Service', scope.objectName, { spec }, { annotations }), ...(address ? [address] : [])];
}

/** A service without a network has no name. */
export function headlessServices(scopes: readonly ServiceScope[]): Manifest[] {
  const linked = linkNames(scopes);
  const all = scopes.flatMap((scope) => {
    const memberships = membershipsOf(scope.project, scope.service);
    if (memberships.length === 0) return [];
    return { scope, memberships, names: namesOf(scope, memberships, linked.get(scope.name) ?? []) };
  });
  checkSharedNames(all);
  return all.flatMap(servicesOf);
}
