/**
 * A reference model of where Kubernetes routes one connection. It reads the stored objects for each query, and uses
 * none of Troupe's frontends or maps. It follows the Service API documentation and kube-proxy, which the comments
 * quote.
 */
import type { GeneratedCluster, GeneratedEndpoint, GeneratedService } from './generated-services.js';
import { EXTERNAL_ADDRESS, NODE_ADDRESS } from './generated-services.js';

export interface Question {
  readonly address: string;
  readonly port: number;
  /** `inside` is a pod on the node, or the node itself. */
  readonly from: 'inside' | 'outside';
  /** The client's own address. */
  readonly source: string;
}

/**
 * Equally likely endpoints, such as `10.200.0.2:9001`, or what happens instead. `not ours` means that no Service
 * matches.
 */
export type Expected = readonly string[] | 'refused' | 'dropped' | 'not ours';

type Port = GeneratedService['spec']['ports'][number];
type Way = 'cluster' | 'node port' | 'load balancer' | 'external';

const WAYS: readonly Way[] = ['cluster', 'node port', 'load balancer', 'external'];

function isWay(way: Way, { spec, ingress }: GeneratedService, port: Port, { address, port: asked }: Question): boolean {
  if (way === 'node port') return address === NODE_ADDRESS && port.nodePort === asked;
  if (port.port !== asked) return false;
  if (way === 'cluster') return spec.clusterIPs.includes(address);
  if (way === 'external') return spec.externalIPs.includes(address);
  // With ipMode Proxy the address belongs to a host, and this node serves only its own.
  return ingress.some(({ ip, ipMode }) => ip === address && (ipMode === 'VIP' || ip === NODE_ADDRESS));
}

export function expected(cluster: GeneratedCluster, question: Question): Expected {
  for (const way of WAYS)
    for (const service of cluster.services.toSorted((a, b) => (a.name < b.name ? -1 : 1)))
      for (const port of service.spec.ports)
        if (isWay(way, service, port, question)) return answer(cluster, service, port, way, question);
  return 'not ours';
}

function answer(
  cluster: GeneratedCluster,
  { name, spec }: GeneratedService,
  port: Port,
  way: Way,
  { from, source }: Question,
): Expected {
  const { loadBalancerSourceRanges: ranges } = spec;
  if (way === 'load balancer' && ranges.length > 0 && !ranges.some((range) => isIn(source, range))) return 'dropped';
  const listed = cluster.slices
    .filter((slice) => slice.service === name)
    .flatMap((slice) =>
      slice.ports
        .filter((one) => one.name === port.name)
        .flatMap(({ port: number }) => slice.endpoints.map((end) => ({ end, number }))),
    );
  // If two pods have the same address, "prefer the running pod over the terminating one".
  const isSame = (a: (typeof listed)[number], b: (typeof listed)[number]) =>
    a.number === b.number && a.end.addresses[0] === b.end.addresses[0];
  const isTerminating = ({ end }: (typeof listed)[number]) => end.conditions.terminating === true;
  const ends = listed.filter(
    (one) => !isTerminating(one) || !listed.some((other) => isSame(one, other) && !isTerminating(other)),
  );
  const isReady = ({ conditions }: GeneratedEndpoint) => conditions.ready !== false;
  // "serving terminating endpoints are used if there are no ready ones"
  const isLastResort = ({ conditions }: GeneratedEndpoint) =>
    conditions.terminating === true && conditions.serving !== false;
  const policy =
    way === 'cluster' ? spec.internalTrafficPolicy : from === 'inside' ? 'Cluster' : spec.externalTrafficPolicy;
  const candidates = policy === 'Local' ? ends.filter(({ end }) => end.nodeName === 'a') : ends;
  const ready = candidates.filter(({ end }) => isReady(end));
  const last = candidates.filter(({ end }) => !isReady(end) && isLastResort(end));
  const usable = ready.length > 0 ? (policy === 'Local' ? ready : preferred(ready, cluster.zone)) : last;
  if (usable.length > 0) return [...new Set(usable.map(({ end, number }) => `${end.addresses[0]}:${number}`))].sort();
  return ends.some(({ end }) => isReady(end) || isLastResort(end)) ? 'dropped' : 'refused';
}

/** "If every ready endpoint has a hint, and one is for this node (or zone), those are used." */
function preferred<T extends { readonly end: GeneratedEndpoint }>(ready: readonly T[], zone: string): readonly T[] {
  const namesOf = ({ end }: T, field: 'forNodes' | 'forZones') => (end.hints?.[field] ?? []).map(({ name }) => name);
  for (const [field, own] of [
    ['forNodes', 'a'],
    ['forZones', zone],
  ] as const) {
    const isHinted = ready.every((one) => namesOf(one, field).length > 0);
    const near = ready.filter((one) => namesOf(one, field).includes(own));
    if (isHinted && near.length > 0) return near;
  }
  return ready;
}

function isIn(address: string, range: string): boolean {
  const bits = (text: string) =>
    text
      .split('.')
      .map((byte) => Number(byte).toString(2).padStart(8, '0'))
      .join('');
  const [base = '', length] = range.split('/');
  return bits(address).startsWith(bits(base).slice(0, Number(length)));
}

/** Lists every connection to test in this cluster. */
export function questionsOf(
  { services }: GeneratedCluster,
  sources: Readonly<Record<Question['from'], string>>,
): Question[] {
  const outer = [NODE_ADDRESS, EXTERNAL_ADDRESS, '198.51.100.8'];
  const [ports, nodePorts] = [
    [80, 81, 82, 83],
    services.flatMap(({ spec }) => spec.ports.flatMap(({ nodePort }) => nodePort ?? [])),
  ];
  const places = [
    ...services.flatMap(({ spec }) =>
      spec.clusterIPs.flatMap((address) => ports.map((port) => ({ address, port, inside: true }))),
    ),
    ...outer.flatMap((address) => ports.map((port) => ({ address, port, inside: false }))),
    ...nodePorts.map((port) => ({ address: NODE_ADDRESS, port, inside: false })),
  ];
  // Cluster IPs are reachable only from inside the cluster.
  return places.flatMap(({ inside, ...place }) =>
    (inside ? (['inside'] as const) : (['inside', 'outside'] as const)).map((from) => ({
      ...place,
      from,
      source: sources[from],
    })),
  );
}
