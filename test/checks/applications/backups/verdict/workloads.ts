/** The workloads of a sequence. Each has one pod, and each of its volumes has one file. */
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { until } from '../../../../harness/deadlines.js';
import type { Machine } from './machine.js';

export interface Volume {
  readonly kind: 'claim' | 'bind mount' | 'host path';
  /** What Troupe calls it: NAMESPACE/CLAIM, or the path on the machine. */
  readonly name: string;
  readonly mountPath: string;
}

export interface Workload {
  readonly namespace: string;
  readonly volumes: readonly Volume[];
}

const claim = (name: string, mountPath: string): Volume => ({ kind: 'claim', name, mountPath });

export const SHOP: Workload = { namespace: 'shop', volumes: [claim('shop/data', '/data'), claim('shop/wal', '/wal')] };
export const TEAM: Workload = { namespace: 'team', volumes: [claim('team/files', '/data')] };
export const BLOG: Workload = {
  namespace: 'blog',
  volumes: [{ kind: 'bind mount', name: '/var/lib/blog/state', mountPath: '/data' }],
};
export const REPORTS: Workload = {
  namespace: 'reports',
  volumes: [{ kind: 'host path', name: '/var/lib/reports', mountPath: '/data' }],
};

/** Gives the user `dev` the role `edit` in the namespace `team`. */
export const TEAM_ACCESS: readonly object[] = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } },
  {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { namespace: 'team', name: 'dev' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'dev' }],
  },
];

const COMPOSE_FILE = '/var/lib/blog/compose.yaml';
const COMPOSE = `services:
  app: { image: "${TEST_IMAGE}", command: sleep 86400, stop_grace_period: 1s, volumes: ["./state:/data"] }
`;

const claimNameOf = ({ name }: Volume): string => name.split('/')[1]!;

function objectsOf({ namespace, volumes }: Workload): object[] {
  const claims = volumes
    .filter(({ kind }) => kind === 'claim')
    .map((volume) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { namespace, name: claimNameOf(volume) },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
    }));
  const volumeMounts = volumes.map(({ mountPath }) => ({ name: mountPath.slice(1), mountPath }));
  const spec = {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'app', image: TEST_IMAGE, command: ['sleep', '86400'], volumeMounts }],
    volumes: volumes.map((volume) => ({ name: volume.mountPath.slice(1), ...sourceOf(volume) })),
  };
  const labels = { app: 'app' };
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace, name: 'app' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  return [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, ...claims, deployment];
}

const sourceOf = (volume: Volume): object =>
  volume.kind === 'claim'
    ? { persistentVolumeClaim: { claimName: claimNameOf(volume) } }
    : { hostPath: { path: volume.name, type: 'DirectoryOrCreate' } };

export async function deploy(machine: Machine, workload: Workload): Promise<void> {
  if (workload === BLOG) {
    machine.writeFile(COMPOSE_FILE, COMPOSE);
    await machine.run(`stack deploy -c ${COMPOSE_FILE}`);
    return;
  }
  await machine.apply(objectsOf(workload));
}

/** Returns the script's output, or undefined if the pod does not run. */
export async function tryInPod(machine: Machine, { namespace }: Workload, script: string): Promise<string | undefined> {
  const { code, stdout } = await machine.attempt(`k -n ${namespace} exec deployment/app -- sh -ec`, script);
  return code === 0 ? stdout : undefined;
}

async function runInPod(machine: Machine, workload: Workload, script: string): Promise<string> {
  const attempt = async () => (await tryInPod(machine, workload, script)) ?? { notRunning: workload.namespace };
  return (await until(attempt, (output) => typeof output === 'string')) as string;
}

/** Each volume's file gets the volume's name and `version`. */
export async function writeVolumes(machine: Machine, workload: Workload, version: string): Promise<void> {
  const writes = workload.volumes.map((volume) => `echo ${contentOf(volume, version)} > ${volume.mountPath}/orders`);
  await runInPod(machine, workload, writes.join('; '));
}

export const contentOf = ({ name }: Volume, version: string): string => `${name}@${version}`;

/** Waits for the pod, and returns the content of each volume. */
export async function readVolumes(machine: Machine, workload: Workload): Promise<string[]> {
  const reads = workload.volumes.map(({ mountPath }) => `cat ${mountPath}/orders || echo nothing`);
  return (await runInPod(machine, workload, reads.join('; '))).trimEnd().split('\n');
}
