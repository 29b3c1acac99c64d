/** Pod Security checks for what pods share with their node. */
import type { Container } from '../../schemas/meta/object.js';
import { type Check, pluralize, type PodCheckFunction, listed, named, namesOf, sortedUnique } from './check.js';

const NAMESPACES = ['hostNetwork', 'hostPID', 'hostIPC'] as const;

const hostNamespaces: PodCheckFunction = ({ spec }) => {
  const shared = NAMESPACES.filter((name) => spec[name]);
  if (shared.length === 0) return undefined;
  return { reason: 'host namespaces', detail: shared.map((name) => `${name}=true`).join(', ') };
};

const portsOf = ({ ports = [] }: Container): string[] =>
  ports.flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : []));

const hostPorts: PodCheckFunction = ({ containers }) => {
  const names = namesOf(containers, (container) => portsOf(container).length > 0);
  if (names.length === 0) return undefined;
  const ports = sortedUnique(containers.flatMap(portsOf));
  const use = names.length === 1 ? 'uses' : 'use';
  return {
    reason: 'hostPort',
    detail: `${named('container', names)} ${use} ${pluralize('hostPort', ports.length)} ${ports.join(', ')}`,
  };
};

/**
 * The hosts in probes and lifecycle hooks. The node sends these requests, so they could reach hosts that the pod
 * cannot.
 */
function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): string[] {
  const handlers = [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop];
  return handlers.flatMap((handler) => [handler?.httpGet?.host || [], handler?.tcpSocket?.host || []].flat());
}

const probedHosts: PodCheckFunction = ({ containers }) => {
  const names = sortedUnique(namesOf(containers, (container) => hostsOf(container).length > 0));
  if (names.length === 0) return undefined;
  const hosts = sortedUnique(containers.flatMap(hostsOf));
  const use = names.length === 1 ? 'uses' : 'use';
  const what = pluralize('probe or lifecycle host', hosts.length);
  return {
    reason: 'probe or lifecycle host',
    detail: `${named('container', names)} ${use} ${what} ${listed(hosts)}`,
  };
};

export const hostAccessChecks: readonly Check[] = [
  { id: 'hostNamespaces', level: 'baseline', since: [[0, hostNamespaces]] },
  { id: 'hostPorts', level: 'baseline', since: [[0, hostPorts]] },
  { id: 'hostProbesAndHostLifecycle', level: 'baseline', since: [[34, probedHosts]] },
];
