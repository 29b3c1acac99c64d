/** The objects of test clusters. Every workload is in the namespace `shop`, and its pods have the label `app`. */
import type { Container, KubeObject, PodSpec } from '../../schemas/meta/object.js';

export const [ZONE, HOST] = ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'];

export interface App {
  readonly kind?: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Job';
  readonly replicas?: number;
  /** In millicores. A node has 4,000. */
  readonly cpu?: number;
  readonly spec?: object;
  readonly pod?: Partial<PodSpec>;
  readonly container?: Partial<Container>;
}

export const anObject = (apiVersion: string, kind: string, metadata: object, rest: object = {}): KubeObject =>
  ({ apiVersion, kind, metadata, ...rest }) as KubeObject;
export const inShop = (name: string) => ({ name, namespace: 'shop' });
export const selectorOf = (app: string) => ({ matchLabels: { app } });

export function aNode(name: string, zone: string, labels: object = {}): KubeObject {
  const capacity = { cpu: '4', memory: '16Gi', pods: '110' };
  const status = { capacity, allocatable: capacity, conditions: [{ type: 'Ready', status: 'True' }] };
  return anObject('v1', 'Node', { name, labels: { [HOST]: name, [ZONE]: zone, ...labels } }, { spec: {}, status });
}

export function anApp(name: string, { kind = 'Deployment', replicas = 1, cpu = 50, ...app }: App = {}): KubeObject {
  const containers = [{ name: 'main', image: 'app:1', resources: { requests: { cpu: `${cpu}m` } }, ...app.container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...app.pod } };
  const size = kind === 'Job' ? { manualSelector: true } : kind === 'DaemonSet' ? {} : { replicas };
  const spec = { ...size, selector: selectorOf(name), template, ...app.spec };
  return anObject(kind === 'Job' ? 'batch/v1' : 'apps/v1', kind, inShop(name), { spec });
}

export const aBudget = (app: string, spec: object): KubeObject =>
  anObject('policy/v1', 'PodDisruptionBudget', inShop(app), { spec: { selector: selectorOf(app), ...spec } });

export const aPriorityClass = (): KubeObject =>
  anObject('scheduling.k8s.io/v1', 'PriorityClass', { name: 'high' }, { value: 1_000 });

export const mounting = (claimName: string): Partial<PodSpec> => ({
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
});

export const localTo = (node: string): object => ({
  local: { path: '/data' },
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: HOST, operator: 'In', values: [node] }] }] },
  },
});

/** A volume and its claim. */
export function aVolume(name: string, source: object): KubeObject[] {
  const [accessModes, capacity] = [['ReadWriteOnce'], { storage: '1Gi' }];
  const spec = { accessModes, volumeName: name, resources: { requests: capacity } };
  return [
    anObject('v1', 'PersistentVolume', { name }, { spec: { accessModes, capacity, ...source } }),
    anObject('v1', 'PersistentVolumeClaim', inShop(name), { spec }),
  ];
}
