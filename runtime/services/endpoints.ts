/**
 * Resolves a Service to its endpoints from the caches, because this process may run on a machine that cannot reach
 * cluster IPs.
 */
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import { keyOf, type Pod, type Service } from '../../schemas/meta/object.js';
import type { Random } from '../process/random.js';
import { namespaceRoute } from '../views/pod-routes.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../views/resource-cache.js';
import type { Destination } from './destination.js';

export type ServicePort = NonNullable<NonNullable<Service['spec']>['ports']>[number];

/** A ready endpoint of a Service. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
  /** Undefined if the endpoint is not a pod. */
  readonly pod: CacheEntry | undefined;
}

export interface ServiceReference {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

type CacheOf = (type: string) => Promise<ResourceCache>;

const SLICES = 'endpointslices.discovery.k8s.io';

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') ?? false;

function targetPortOf(pod: Pod, { port, targetPort = port }: ServicePort): number | undefined {
  if (typeof targetPort === 'number') return targetPort;
  const ports = pod.spec.containers.flatMap((container) => container.ports ?? []);
  return ports.find(({ name }) => name === targetPort)?.containerPort;
}

/**
 * Returns the ready endpoints from the Service's EndpointSlices or, if it has none yet, the ready pods that it selects.
 */
export async function endpointsOf(service: Service, port: ServicePort, cacheOf: CacheOf): Promise<Endpoint[]> {
  const { namespace = '', name } = service.metadata;
  const [pods, all] = [await cacheOf('pods'), await cacheOf(SLICES)];
  const slices = all.list(namespace).filter(({ labels }) => labels?.['kubernetes.io/service-name'] === name);
  if (slices.length === 0) return selectPodEndpoints(service, port, pods);
  return slices.flatMap(({ object }) => {
    const { endpoints = [], ports } = object as EndpointSlice;
    const number = ports?.find((candidate) => (candidate.name ?? '') === (port.name ?? ''))?.port;
    return endpoints.flatMap(({ addresses, conditions, targetRef }) => {
      if (number === undefined || conditions?.ready === false) return [];
      const isPod = targetRef?.kind === 'Pod';
      const pod = isPod ? pods.get(keyOf(namespace, targetRef.name ?? '')) : undefined;
      return isPod && !pod ? [] : [{ address: addresses[0] ?? '', port: number, pod }];
    });
  });
}

function selectPodEndpoints({ metadata, spec }: Service, port: ServicePort, pods: ResourceCache): Endpoint[] {
  const selector = Object.entries(spec?.selector ?? {});
  if (selector.length === 0) return [];
  return pods.list(metadata.namespace).flatMap((pod) => {
    const { labels } = pod;
    if (!selector.every(([key, value]) => labels?.[key] === value)) return [];
    const object = pod.object as Pod;
    const number = targetPortOf(object, port);
    if (number === undefined || !isReady(object)) return [];
    return [{ address: object.status?.podIP ?? '', port: number, pod }];
  });
}

/** Returns the destination for a pod's port, or undefined if the pod is not bound to a node. */
export function podDestination(
  { object, namespace = '', name, uid }: CacheEntry,
  port: number,
): Destination | undefined {
  const { nodeName } = (object as Pod).spec;
  return nodeName ? { node: nodeName, open: { kind: 'portForward', namespace, pod: name, uid, port } } : undefined;
}

/** Resolves a Service to one randomly chosen endpoint. Throws an Error that says what is missing. */
export const resolveEndpoint = async (...args: Parameters<typeof resolveEndpoints>): Promise<Destination> =>
  (await resolveEndpoints(...args))[0];

/**
 * Resolves a Service to all its ready endpoints, starting at a random one. Throws an Error that says what is missing.
 */
export async function resolveEndpoints(
  { namespace, name, port }: ServiceReference,
  caches: ResourceCaches,
  random: Pick<Random, 'next'>,
): Promise<readonly [Destination, ...Destination[]]> {
  const service = (await caches.of('services')).get(keyOf(namespace, name))?.object as Service | undefined;
  if (!service) throw new Error(`service ${JSON.stringify(name)} not found`);
  const { spec } = service;
  if (spec?.type === 'ExternalName') return [{ address: spec.externalName ?? '', port }];
  const served = spec?.ports?.find((servicePort) => servicePort.port === port);
  if (!served) throw new Error(`no service port ${port} found for service ${JSON.stringify(name)}`);
  // Like `of`, this keeps the namespace's route for good, so that the next call need not load it.
  const cacheOf: CacheOf = (type) =>
    caches.isRouted?.(type) ? caches.borrow(type, namespaceRoute(namespace)).cache : caches.of(type);
  const endpoints = await endpointsOf(service, served, cacheOf);
  const destinations = endpoints.flatMap((endpoint) =>
    endpoint.pod ? (podDestination(endpoint.pod, endpoint.port) ?? []) : endpoint,
  );
  const chosen = Math.floor(random.next() * destinations.length);
  const [first, ...others] = [...destinations.slice(chosen), ...destinations.slice(0, chosen)];
  if (!first) throw new Error(`no endpoints available for service ${JSON.stringify(name)}`);
  return [first, ...others];
}
