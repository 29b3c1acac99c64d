/** The members' labels and the workloads. Each namespace has one Placement and ten Deployments. */
import { NAME_LABEL } from '../../schemas/federation/cluster-profile.js';

const REGIONS = 10;
const PER_NAMESPACE = 10;
export const FEW = 3;

/** `few` are duplicated in three members, `divided` are auctioned in a tenth of the members, and `all` go to all. */
export type Reach = 'few' | 'divided' | 'all';

export interface Workload {
  readonly namespace: string;
  readonly name: string;
  readonly reach: Reach;
}

export interface Mix {
  /** The spec of each namespace's Placement. */
  readonly placements: ReadonlyMap<string, object>;
  readonly workloads: readonly Workload[];
}

export const memberName = (index: number): string => `member-${index}`;
export const labelsOfMember = (index: number) => ({ region: `region-${index % REGIONS}` });
export const replicasOf = ({ reach }: Workload): number => (reach === 'divided' ? 6 : 2);

/** 1% of the namespaces go to all members, 9% are divided, and 90% go to a few members. */
const reachOf = (index: number): Reach =>
  index % 100 === 0 ? 'all' : index % 10 === 1 && index % 100 < 90 ? 'divided' : 'few';

function placementOf(index: number, members: number): object {
  const reach = reachOf(index);
  if (reach === 'all') return {};
  if (reach === 'divided')
    return { clusters: { matchLabels: labelsOfMember(Math.floor(index / 10)) }, replicas: 'Divide' };
  const values = Array.from({ length: FEW }, (_, i) => memberName((index * FEW + i) % members));
  return { clusters: { matchExpressions: [{ key: NAME_LABEL, operator: 'In', values }] } };
}

export function mixOf(workloads: number, members: number): Mix {
  const indexes = Array.from({ length: Math.ceil(workloads / PER_NAMESPACE) }, (_, index) => index);
  return {
    placements: new Map(indexes.map((index) => [`team-${index}`, placementOf(index, members)])),
    workloads: Array.from({ length: workloads }, (_, i) => {
      const index = Math.floor(i / PER_NAMESPACE);
      return { namespace: `team-${index}`, name: `app-${i % PER_NAMESPACE}`, reach: reachOf(index) };
    }),
  };
}

/** About 1 kB, before the hub adds its defaults. */
export function deploymentOf({ namespace, name }: Workload, replicas: number, version: number): object {
  const labels = { 'app.kubernetes.io/name': name, 'app.kubernetes.io/part-of': namespace };
  const container = {
    name: 'app',
    image: `registry.example.com/${namespace}/${name}:1.${version}`,
    ports: [{ name: 'http', containerPort: 8080 }],
    env: Array.from({ length: 6 }, (_, i) => ({ name: `SETTING_${i}`, value: `value of setting ${i}` })),
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
    readinessProbe: { httpGet: { path: '/healthz', port: 'http' } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name, namespace, labels }, spec };
}
