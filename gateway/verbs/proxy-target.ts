/** Finds the target of a proxy request: a node, a pod, or one of the pods behind a service. */
import { BadRequestError, NotFoundError, StatusError } from '../../schemas/errors.js';
import { keyOf, type Node, type Pod, type Service } from '../../schemas/meta/object.js';
import { endpointsOf, podDestination, type ServicePort } from '../../runtime/services/endpoints.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import type { ProxyTarget } from '../proxy-port.js';
import type { ResourceCall } from '../resource-call.js';

interface ProxyPath {
  readonly isTls: boolean;
  readonly name: string;
  /** A number, a name, or ''. */
  readonly port: string;
}

/** Always refers to the agent's kubelet API, even if that listens on another port or on none. */
const AGENT_PORT = 10250;

/** `name`, `name:port` or `scheme:name:port`. Throws BadRequestError. */
function parseProxyPath({ definition, path }: ResourceCall): ProxyPath {
  const parts = (path.name as string).split(':');
  const [scheme, name, port] = parts.length === 3 ? parts : ['', parts[0], parts[1] ?? ''];
  if (parts.length <= 3 && name && (scheme === '' || scheme === 'http' || scheme === 'https'))
    return { isTls: scheme === 'https', name, port: port as string };
  throw new BadRequestError(`invalid ${definition.singular} request ${JSON.stringify(path.name)}`);
}

async function entriesOf({ deps }: ResourceCall, type: string) {
  const cache = deps.caches.loaded(type) ?? (await deps.caches.of(type));
  await cache.fresh();
  return cache;
}

/** Throws a NotFoundError that names `resource`. */
async function objectOf(call: ResourceCall, name: string, resource = call.definition.plural): Promise<CacheEntry> {
  const entry = (await entriesOf(call, call.definition.type)).get(keyOf(call.path.namespace, name));
  if (!entry) throw new NotFoundError({ group: '', resource, name });
  return entry;
}

function portNumber(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text) && Number(text) < 65_536) return Number(text);
  throw new BadRequestError(`invalid port ${JSON.stringify(text)}`);
}

/** Throws BadRequestError for a pod without an address. */
function podTarget(pod: CacheEntry, port: number, isTls: boolean): ProxyTarget {
  const ip = (pod.object as Pod).status?.podIP;
  const destination = podDestination(pod, port);
  if (!ip || !destination) throw new BadRequestError('address not allowed');
  return { ...destination, isTls, host: `${ip.includes(':') ? `[${ip}]` : ip}:${port}` };
}

const firstPort = ({ spec }: Pod): number | undefined =>
  spec.containers.find(({ ports }) => ports?.length)?.ports?.[0]?.containerPort;

async function resolvePod(call: ResourceCall): Promise<ProxyTarget> {
  const { isTls, name, port } = parseProxyPath(call);
  const entry = await objectOf(call, name);
  const chosen = port === '' ? (firstPort(entry.object as Pod) ?? (isTls ? 443 : 80)) : portNumber(port);
  return podTarget(entry, chosen, isTls);
}

/** Targets the agent's kubelet API, unless the request names another port of the node. */
async function resolveNode(call: ResourceCall): Promise<ProxyTarget> {
  const { isTls, name, port } = parseProxyPath(call);
  const { status } = (await objectOf(call, name)).object as Node;
  const own = status?.daemonEndpoints?.kubeletEndpoint?.Port || AGENT_PORT;
  const address = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? name;
  const chosen = port === '' ? own : portNumber(port);
  const host = `${address}:${chosen}`;
  if (chosen === own || chosen === AGENT_PORT) return { node: name, open: { kind: 'nodeHttp' }, isTls: false, host };
  return { node: name, open: { kind: 'nodePort', port: chosen }, isTls, host };
}

const unavailable = (message: string) => new StatusError(503, 'ServiceUnavailable', message);

/** Finds a service port by number or by name. */
function servicePort({ spec }: Service, { name, port }: ProxyPath): ServicePort | undefined {
  const ports = spec?.ports ?? [];
  if (!/^\d+$/.test(port)) return ports.find((candidate) => (candidate.name ?? '') === port);
  const found = ports.find((candidate) => candidate.port === Number(port));
  if (!found) throw unavailable(`no service port ${Number(port)} found for service ${JSON.stringify(name)}`);
  return found;
}

async function resolveService(call: ResourceCall): Promise<ProxyTarget> {
  const proxyPath = parseProxyPath(call);
  const service = (await objectOf(call, proxyPath.name, /^\d+$/.test(proxyPath.port) ? 'services' : 'endpoints'))
    .object as Service;
  const port = servicePort(service, proxyPath);
  const endpoints = port ? await endpointsOf(service, port, (type) => entriesOf(call, type)) : [];
  const pods = endpoints.flatMap((endpoint) => (endpoint.pod ? [{ ...endpoint, pod: endpoint.pod }] : []));
  const chosen = pods[Math.floor(call.deps.random.next() * pods.length)];
  if (!chosen) throw unavailable(`no endpoints available for service ${JSON.stringify(call.path.name)}`);
  return podTarget(chosen.pod, chosen.port, proxyPath.isTls);
}

const TARGETS: Readonly<Record<string, (call: ResourceCall) => Promise<ProxyTarget>>> = {
  nodes: resolveNode,
  pods: resolvePod,
  services: resolveService,
};

/** Throws StatusErrors. */
export function proxyTargetOf(call: ResourceCall): Promise<ProxyTarget> {
  return (TARGETS[call.definition.type] as (call: ResourceCall) => Promise<ProxyTarget>)(call);
}
