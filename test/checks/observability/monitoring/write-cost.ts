/**
 * `node build/test/checks/observability/monitoring/write-cost.js` compares the CPU time of a write with that of recording its metrics. The
 * difference between two servers would be lost in noise, so the same observations are repeated in this process.
 */
import { ClusterClient } from '../../../../client/cluster-client.js';
import { createExpiryObserver, RequestMetrics } from '../../../../gateway/request-metrics.js';
import { parseResourcePath } from '../../../../gateway/resource-path.js';
import type { GroupCommit } from '../../../../runtime/host/group-commit.js';
import type { ResourceHost } from '../../../../runtime/host/resource-host.js';
import { MetricsRegistry } from '../../../../runtime/metrics/metrics-registry.js';
import { addWriteSeries } from '../../../../server/control-plane/host-series.js';
import { rawApi } from '../../../harness/cluster/raw-api.js';
import { removeTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const CLIENTS = 32;
const WRITES = 16_000;
const REPEATS = 1_000_000;

async function measureWrites(): Promise<{ micros: number; batches: number }> {
  const troupe = await startTroupe(undefined);
  const client = await ClusterClient.connect({ kubeconfig: troupe.kubeconfig }, { retry: 'never' });
  const read = async (path: string, name: string) =>
    Number(new RegExp(`^${name} (.+)$`, 'm').exec((await rawApi(troupe.kubeconfig)('GET', path)).body)![1]);
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'cost-' }, data: { key: 'value' } };
  const writeAll = async () => {
    const write = async () => {
      for (let count = 0; count < WRITES / CLIENTS; count++) await client.json('POST', PATH, { body });
    };
    await Promise.all(Array.from({ length: CLIENTS }, write));
    const seconds = await read('/metrics', 'process_cpu_seconds_total');
    return { seconds, batches: await read('/metrics/hosts/local', 'troupe_commit_duration_seconds_count') };
  };
  try {
    const [warm, after] = [await writeAll(), await writeAll()];
    return {
      micros: ((after.seconds - warm.seconds) * 1e6) / WRITES,
      batches: (after.batches - warm.batches) / WRITES,
    };
  } finally {
    client.close();
    await removeTroupe(troupe);
  }
}

function microsOf(observe: () => void): number {
  const before = process.cpuUsage();
  for (let count = 0; count < REPEATS; count++) observe();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / REPEATS;
}

const [registry, requests, path] = [new MetricsRegistry(), new RequestMetrics(), parseResourcePath(PATH)];
const observeExpiry = createExpiryObserver(registry);
const commits = {} as GroupCommit;
addWriteSeries(registry, commits, {} as ResourceHost);
const write = await measureWrites();
const perRequest = microsOf(() => {
  observeExpiry(3e10);
  requests.observe('create', 'configmaps', 201, 3, path);
});
const cost = perRequest + write.batches * microsOf(() => commits.startTimer!()());
const percent = (100 * cost) / write.micros;
process.stdout.write(
  `A write takes ${write.micros.toFixed(0)} µs of CPU, and its metrics ${cost.toFixed(2)} µs: ${percent.toFixed(1)}%\n`,
);
if (percent >= 3) process.exitCode = 1;
