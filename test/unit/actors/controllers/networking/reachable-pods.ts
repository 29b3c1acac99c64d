/** Fixtures for endpoint tests: pods, nodes and Services in their stored form. */
const sinceStart = (seconds: number) =>
  new Date(Date.UTC(2026, 0, 1) + seconds * 1000).toISOString().replace('.000', '');

export interface Reachable {
  readonly labels?: Record<string, string>;
  readonly ready?: boolean;
  /** When readiness last changed, in seconds since the pod was created. */
  readonly since?: number;
  readonly node?: string;
  readonly ips?: readonly string[];
  readonly phase?: string;
  readonly terminating?: boolean;
  readonly spec?: object;
}

export function aPod(name: string, ip: string, more: Reachable = {}): any {
  const { labels = { app: 'web' }, ready = true, since = 5, node = 'n1', ips = [ip], phase = 'Running' } = more;
  const lastTransitionTime = sinceStart(since);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'default',
      uid: `uid-${name}`,
      resourceVersion: '1',
      creationTimestamp: sinceStart(0),
      labels,
      ...(more.terminating && { deletionTimestamp: sinceStart(60) }),
    },
    spec: { nodeName: node, containers: [{ name: 'c', image: 'x:1' }], ...more.spec },
    status: {
      phase,
      ...(ip && { podIP: ip, podIPs: ips.map((one) => ({ ip: one })) }),
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime }],
    },
  };
}

export const aNode = (name: string, zone?: string): any => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: zone ? { 'topology.kubernetes.io/zone': zone } : {} },
});

export const aService = (name = 'web', spec: object = {}, metadata: object = {}): any => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: {
    name,
    namespace: 'default',
    uid: `uid-${name}`,
    resourceVersion: '1',
    creationTimestamp: sinceStart(1),
    ...metadata,
  },
  spec: {
    selector: { app: 'web' },
    clusterIP: '10.96.0.9',
    ipFamilies: ['IPv4'],
    ports: [{ name: 'http', protocol: 'TCP', port: 80, targetPort: 8080 }],
    ...spec,
  },
});
