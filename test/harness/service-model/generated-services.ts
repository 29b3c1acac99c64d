/**
 * Generates valid sets of Services, EndpointSlices and nodes from a seed. They use few addresses and ports, so that
 * these often collide.
 */
import type { Random } from '../../../runtime/process/random.js';

export interface GeneratedEndpoint {
  readonly addresses: readonly [string];
  readonly nodeName?: string;
  readonly conditions: { readonly ready?: boolean; readonly serving?: boolean; readonly terminating?: boolean };
  readonly hints?: {
    readonly forZones?: readonly { readonly name: string }[];
    readonly forNodes?: readonly { readonly name: string }[];
  };
}

export interface GeneratedSlice {
  readonly service: string;
  readonly ports: readonly { readonly name: string; readonly protocol: string; readonly port: number }[];
  readonly endpoints: readonly GeneratedEndpoint[];
}

export interface GeneratedService {
  readonly name: string;
  readonly spec: {
    readonly type: string;
    readonly clusterIPs: readonly string[];
    readonly ports: readonly {
      readonly name: string;
      readonly protocol: string;
      readonly port: number;
      readonly nodePort?: number;
    }[];
    readonly internalTrafficPolicy: string;
    readonly externalTrafficPolicy: string;
    readonly externalIPs: readonly string[];
    readonly loadBalancerSourceRanges: readonly string[];
    readonly sessionAffinity: string;
    readonly sessionAffinityConfig: { readonly clientIP: { readonly timeoutSeconds: number } };
  };
  readonly ingress: readonly { readonly ip: string; readonly ipMode: string }[];
}

export interface GeneratedCluster {
  readonly services: readonly GeneratedService[];
  readonly slices: readonly GeneratedSlice[];
  /** The zone of the node under test, or '' if it has none. */
  readonly zone: string;
}

/** The address of node `a`, which is under test. The other node is `b`. */
export const NODE_ADDRESS = '192.0.2.1';
export const OTHER_ADDRESS = '192.0.2.2';
export const EXTERNAL_ADDRESS = '198.51.100.7';
export const OUTSIDER = '192.0.2.100';
/** The client inside the cluster. */
export const POD = '10.200.1.250';
/** These endpoints are pods. `HOST_ENDPOINT` is on the host network. */
export const POD_ENDPOINTS = Array.from({ length: 5 }, (_, i) => `10.200.0.${10 + i}`);
export const HOST_ENDPOINT = '10.200.0.15';
export const ENDPOINT_PORTS = [9_001, 9_002];
const RANGES = ['192.0.2.0/24', '192.0.2.64/26', '10.200.0.0/16', '203.0.113.0/24'];

export function generatedCluster(random: Random): GeneratedCluster {
  const below = (count: number) => Math.floor(random.next() * count);
  const isSo = (chance: number) => random.next() < chance;
  const oneOf = <T>(list: readonly T[]): T => list[below(list.length)]!;
  const some = <T>(list: readonly T[], chance: number) => list.filter(() => isSo(chance));
  const hinted = isSo(0.3);

  const endpoint = (number: number): GeneratedEndpoint => ({
    addresses: [`10.200.0.${10 + number}`],
    ...(isSo(0.9) && { nodeName: oneOf(['a', 'b']) }),
    conditions: oneOf([
      {},
      { ready: true },
      { ready: true, serving: true },
      { ready: false },
      { ready: false, serving: true, terminating: true },
      { ready: false, serving: false, terminating: true },
    ]),
    ...(hinted &&
      isSo(0.9) && {
        hints: {
          ...(isSo(0.9) && { forZones: [{ name: oneOf(['z1', 'z2']) }] }),
          ...(isSo(0.3) && { forNodes: [{ name: oneOf(['a', 'b']) }] }),
        },
      }),
  });

  const services = Array.from({ length: 1 + below(3) }, (_, i): GeneratedService => {
    const type = oneOf(['ClusterIP', 'ClusterIP', 'NodePort', 'LoadBalancer']);
    const ports = some(['http', 'admin'], 0.7).map((name, j) => ({
      name,
      protocol: 'TCP',
      port: oneOf([80, 81]) + 2 * j,
      ...(type !== 'ClusterIP' && isSo(0.8) && { nodePort: 30_000 + 10 * i + j }),
    }));
    return {
      name: `s${i}`,
      spec: {
        type,
        clusterIPs: [`10.96.0.${10 + i}`],
        ports,
        internalTrafficPolicy: oneOf(['Cluster', 'Cluster', 'Local']),
        externalTrafficPolicy: oneOf(['Cluster', 'Local']),
        externalIPs: some([EXTERNAL_ADDRESS, NODE_ADDRESS], 0.15),
        loadBalancerSourceRanges: isSo(0.3) ? some(RANGES, 0.5) : [],
        sessionAffinity: isSo(0.2) ? 'ClientIP' : 'None',
        sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } },
      },
      ingress:
        type === 'LoadBalancer'
          ? [
              ...some([NODE_ADDRESS, OTHER_ADDRESS], 0.7).map((ip) => ({ ip, ipMode: 'Proxy' })),
              ...some(['198.51.100.8'], 0.2).map((ip) => ({ ip, ipMode: 'VIP' })),
            ]
          : [],
    };
  });
  const slices = services.flatMap(({ name }) => {
    // An endpoint may be in two slices while it moves, and a terminating pod's address may already belong to another
    // pod.
    const ends = Array.from({ length: 6 }, (_, number) => endpoint(number));
    const leaving = { conditions: { ready: false, serving: true, terminating: true } };
    return Array.from(
      { length: below(3) },
      (): GeneratedSlice => ({
        service: name,
        ports: some(['http', 'admin'], 0.9).map((port) => ({
          name: port,
          protocol: 'TCP',
          port: port === 'http' ? 9_001 : 9_002,
        })),
        endpoints: some(ends, 0.4).map((end) =>
          isSo(0.1) && !end.conditions.terminating ? { ...end, ...leaving } : end,
        ),
      }),
    );
  });
  return { services, slices, zone: oneOf(['', 'z1', 'z2']) };
}
