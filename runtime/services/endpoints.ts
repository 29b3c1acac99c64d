/** What is behind a Service. Whoever asks looks by itself, since it need not be on a machine that knows the cluster's addresses. */
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import { keyOf, type Pod, type Service } from '../../schemas/meta/object.js';
import type { Random } from '../process/random.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../views/resource-cache.js';
import type { Destination } from './destination.js';

export type ServicePort = NonNullable<NonNullable<Service['spec']>['ports']>[number];

/** One that takes connections. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
  /** Undefined for what is no pod. */
  readonly pod: CacheEntry | undefined;
}

export interface ServicePlace {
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

/** As the Service's EndpointSlices say; where nobody has made any yet, the ready pods that it selects. */
export async function endpointsOf(service: Service, port: ServicePort, cacheOf: CacheOf): Promise<Endpoint[]> {
  const { namespace = '', name } = service.metadata;
  const [pods, all] = [await cacheOf('pods'), await cacheOf(SLICES)];
  const slices = all.list(namespace).filter(({ labels }) => labels?.['kubernetes.io/service-name'] === name);
  if (slices.length === 0) return selectedBy(service, port, pods);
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

function selectedBy({ metadata, spec }: Service, port: ServicePort, pods: ResourceCache): Endpoint[] {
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

/** The way to a port of a pod. Undefined for one that is on no node. */
export function podPort({ object, namespace = '', name, uid }: CacheEntry, port: number): Destination | undefined {
  const { nodeName } = (object as Pod).spec;
  return nodeName ? { node: nodeName, open: { kind: 'portForward', namespace, pod: name, uid, port } } : undefined;
}

/** The way to one of a Service's endpoints. Throws an Error with what is missing. */
export const wayTo = async (...asked: Parameters<typeof waysTo>): Promise<Destination> => (await waysTo(...asked))[0];

/** The ways to all of them, beginning with one that is chosen by chance. Throws an Error with what is missing. */
export async function waysTo(
  { namespace, name, port }: ServicePlace,
  caches: ResourceCaches,
  random: Pick<Random, 'next'>,
): Promise<readonly [Destination, ...Destination[]]> {
  const service = (await caches.of('services')).get(keyOf(namespace, name))?.object as Service | undefined;
  if (!service) throw new Error(`service ${JSON.stringify(name)} not found`);
  const { spec } = service;
  if (spec?.type === 'ExternalName') return [{ address: spec.externalName ?? '', port }];
  const served = spec?.ports?.find((one) => one.port === port);
  if (!served) throw new Error(`no service port ${port} found for service ${JSON.stringify(name)}`);
  const endpoints = await endpointsOf(service, served, (type) => caches.of(type));
  const ways = endpoints.flatMap((one) => (one.pod ? (podPort(one.pod, one.port) ?? []) : one));
  const chosen = Math.floor(random.next() * ways.length);
  const [way, ...others] = [...ways.slice(chosen), ...ways.slice(0, chosen)];
  if (!way) throw new Error(`no endpoints available for service ${JSON.stringify(name)}`);
  return [way, ...others];
}
