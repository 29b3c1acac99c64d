/** The CloudNativePG Cluster `db`, and a pod that reaches it as an application would. */
import assert from 'node:assert/strict';
import type { KubectlSession } from '../cluster/kubectl-session.js';
import { patiently, waitFor } from './addon-lab.js';
import { anObject, type Manifest } from './manifests.js';
import { POSTGRES_IMAGE } from './postgres-operator.js';

const CLUSTER = 'clusters.postgresql.cnpg.io/db';

export const primaryOf = async (k: KubectlSession): Promise<string> => (await k.get(CLUSTER)).status.currentPrimary;

export const instancesOf = async (k: KubectlSession): Promise<Manifest[]> =>
  (await k.get('pods -l cnpg.io/podRole=instance')).items;

/** Runs SQL as the superuser in an instance's pod. */
export const queryInstance = async (k: KubectlSession, pod: string, sql: string): Promise<string> =>
  (await k.ok(['exec', pod, '-c', 'postgres', '--', 'psql', '-Atqc', sql, 'app'])).trim();

/** Runs SQL in the pod `client`, through the Service `db-rw`. */
export const queryService = async (k: KubectlSession, sql: string): Promise<string> =>
  (await k.ok(['exec', 'client', '--', 'psql', '-Atqc', sql])).trim();

/** Waits until all instances are ready and all replicas stream from the primary. */
export const waitUntilHealthy = (k: KubectlSession): Promise<void> =>
  patiently(async () => {
    const { spec, status } = await k.get(CLUSTER);
    assert.deepEqual([status.phase, status.readyInstances], ['Cluster in healthy state', spec.instances]);
    const sql = "select count(*) from pg_stat_replication where state = 'streaming'";
    assert.equal(Number(await queryInstance(k, status.currentPrimary, sql)), spec.instances - 1);
  });

export async function createDatabase(k: KubectlSession, fields: object): Promise<void> {
  const spec = { imageName: POSTGRES_IMAGE, imagePullPolicy: 'Never', storage: { size: '1Gi' }, ...fields };
  // The webhook's Service may not have reached every node yet.
  await patiently(() => k.apply(anObject('postgresql.cnpg.io/v1', 'Cluster', 'db', { spec })));
  await waitFor(k, 'wait --for=condition=Ready pod/db-1');
  await waitUntilHealthy(k);
}

export async function startClient(k: KubectlSession, script: string, placement: object = {}): Promise<void> {
  const settings = { PGHOST: 'db-rw', PGUSER: 'app', PGDATABASE: 'app', PGCONNECT_TIMEOUT: '5' };
  const env = [
    ...Object.entries(settings).map(([name, value]) => ({ name, value })),
    { name: 'PGPASSWORD', valueFrom: { secretKeyRef: { name: 'db-app', key: 'password' } } },
  ];
  const command = ['sh', '-c', script];
  const containers = [{ name: 'client', image: POSTGRES_IMAGE, imagePullPolicy: 'Never', command, env }];
  const spec = { containers, restartPolicy: 'Never', terminationGracePeriodSeconds: 1, ...placement };
  await k.apply(anObject('v1', 'Pod', 'client', { spec }));
  await waitFor(k, 'wait --for=condition=Ready pod/client');
}
