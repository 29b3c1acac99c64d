/**
 * An example cluster of simulated nodes in three zones. The namespace `shop` has the application `storefront` (an
 * Ingress, the Deployments `web` and `api`, and the StatefulSet `db`) and the Deployment `mailer`. `analytics` and
 * `monitoring` have further workloads.
 */
import { until } from '../deadlines.js';
import { type DashboardCluster, type DashboardClusterOptions, type Manifest, pathOf } from './dashboard-cluster.js';
import { aNamespace, anIngress, aService, aWorkload, type ExampleOptions } from '../fixtures/example-applications.js';

const zones = ['zone-a', 'zone-b', 'zone-c'];

export const exampleNodes: DashboardClusterOptions = {
  nodes: 8,
  nodeShapes: {
    seed: 1,
    shapes: [
      { name: 'general', count: 6, cpu: 4, memory: '16Gi', pods: 110, zones },
      { name: 'large', count: 2, cpu: 8, memory: '32Gi', pods: 110, zones, labels: { disk: 'ssd' } },
    ],
  },
};

const WEB_LOG =
  '\u001b[32mready\u001b[0m listening on :8080\nGET /products \u001b[32m200\u001b[0m 12ms\nGET /cart \u001b[33m404\u001b[0m 3ms';
const API_LOG = [
  { level: 'info', msg: 'connected to the database', host: 'db.shop', pool: 10 },
  { level: 'warn', msg: 'slow query', table: 'orders', durationMs: 840 },
]
  .map((line) => JSON.stringify(line))
  .join('\n');
/** The last line of the crashing containers. */
export const CRASH_LINE = 'fatal: PAYMENTS_URL is not set';

const API: ExampleOptions = {
  instance: 'storefront',
  replicas: 4,
  simulated: { log: API_LOG },
  container: { envFrom: [{ configMapRef: { name: 'api-settings' } }] },
};
const api = (options: ExampleOptions): Manifest => aWorkload('shop', 'api', { ...API, ...options });

/** Its pods never become ready, so a rollout keeps the old ones. It becomes a problem after about ten seconds. */
export function aCrashingWorkload(namespace: string, name: string, options: ExampleOptions = {}): Manifest {
  const simulated = {
    log: `loading settings\n${CRASH_LINE}`,
    'exit-after': '1ms',
    'exit-code': '1',
    'never-ready': 'true',
  };
  const container = { ...options.container, readinessProbe: { httpGet: { port: 'http' }, periodSeconds: 3_600 } };
  return aWorkload(namespace, name, { ...options, simulated, container });
}

/** Resolves when all workloads are ready. `shop/api` is at revision 2. */
export async function seedApplications(cluster: DashboardCluster): Promise<void> {
  const instance = 'storefront';
  await cluster.apply(
    ...['shop', 'analytics', 'monitoring'].map(aNamespace),
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'api-settings', namespace: 'shop' },
      data: { CURRENCY: 'EUR' },
    },
    ...['web', 'api', 'db'].map((name) => aService('shop', name)),
    anIngress('shop', 'storefront', { '/': 'web', '/api': 'api' }),
  );
  await rollOut(
    cluster,
    api({ version: '2.3.0', changeCause: 'First release' }),
    aWorkload('shop', 'web', { instance, replicas: 3, version: '5.1.2', simulated: { log: WEB_LOG } }),
    aWorkload('shop', 'db', { instance, kind: 'StatefulSet', version: '17.2' }),
    aWorkload('shop', 'mailer', { replicas: 1 }),
    aWorkload('analytics', 'collector', { replicas: 6, version: '0.9.4' }),
    aWorkload('monitoring', 'node-exporter', { kind: 'DaemonSet', version: '1.9.1' }),
  );
  await rollOut(cluster, api({ version: '2.4.0', changeCause: 'Add order search' }));
}

/**
 * Adds a crash loop (revision 3 of `shop/api`), a wrong image (`analytics/reports`) and a pod that fits on no node
 * (`analytics/trainer`). Resolves when all are reported as problems. Call `seedApplications` first.
 */
export async function seedFaults(cluster: DashboardCluster): Promise<void> {
  await cluster.apply(
    aCrashingWorkload('shop', 'api', { ...API, version: '2.5.0', changeCause: 'Switch payment provider' }),
    aWorkload('analytics', 'reports', { container: { image: 'example.test/missing-reports:3.0' } }),
    aWorkload('analytics', 'trainer', { replicas: 1, container: { resources: { requests: { cpu: '12' } } } }),
  );
  const reasons = async (): Promise<string[]> =>
    (await cluster.get('/troupe/v1/problems?logLines=0')).problems.map(({ reason }: { reason: string }) => reason);
  await until(reasons, (found) =>
    ['CrashLoop', 'ImagePullFailed', 'Unschedulable'].every((reason) => found.includes(reason)),
  );
}

/** Applies workloads, and waits until all their pods are updated and ready. */
export async function rollOut(cluster: DashboardCluster, ...workloads: readonly Manifest[]): Promise<void> {
  await cluster.apply(...workloads);
  for (const workload of workloads)
    await until(
      () => cluster.get(pathOf(workload)),
      ({ metadata, spec, status = {} }) => {
        const wanted = spec.replicas ?? status.desiredNumberScheduled;
        const counts = [
          status.replicas ?? status.currentNumberScheduled,
          status.updatedReplicas ?? status.updatedNumberScheduled,
          status.readyReplicas ?? status.numberReady,
        ];
        return status.observedGeneration === metadata.generation && counts.every((count = 0) => count === wanted);
      },
    );
}
