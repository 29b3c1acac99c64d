/**
 * The dashboard's pod table in Chromium, with 150,000 pods on 5,000 simulated nodes. The baseline is one Table list of
 * all pods, which a client that sorts by itself would have to download. As in a real cluster, the nodes do not share
 * the API server's process.
 */
import { once } from 'node:events';
import { get } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { launchChromium } from '../../test/harness/programs/chromium.js';
import { whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { printLink } from '../../test/harness/cluster/dashboard-links.js';
import { PodFleet } from '../dashboard/pod-fleet.js';
import { PodTable } from '../dashboard/pod-table.js';
import { type Distribution, distributionOf, median } from '../harness/distribution.js';
import { targetOf } from '../harness/kubeconfig.js';
import { addAgent, NODES_PER_AGENT, startLargeCluster } from '../harness/large-cluster.js';
import { memoryOf } from '../harness/process-facts.js';
import { type Figure, ms } from '../harness/report.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';

const nodes = Number(process.env['BENCH_NODES'] ?? 5_000);
const pods = Number(process.env['BENCH_PODS']?.split(',').at(-1) ?? 150_000);
const PROBE_PAUSE_MS = 10;
const REPLACEMENTS = 200;
const REPLACEMENTS_PER_SECOND = 20;

const megabytes = (value: number): string => `${value.toFixed(value < 10 ? 1 : 0)} MB`;

export async function dashboard(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  await using cleanup = new AsyncDisposableStack();
  const processes = await startLargeCluster(1, nodes);
  cleanup.defer(() => processes.stop());
  while (processes.nodes.length * NODES_PER_AGENT < nodes) await addAgent(processes, nodes);
  const { gateway, kubeconfig } = processes;
  const target = targetOf(kubeconfig);
  const [writer, other] = [await H2Connection.open(target), await H2Connection.open(target)];
  cleanup.defer(() => [writer, other].forEach((connection) => connection.close()));
  const fleet = await PodFleet.fill(writer, pods, say);
  const browser = await launchChromium();
  cleanup.defer(() => browser.close());
  const link = await printLink(kubeconfig);
  cleanup.defer(() => link.stop());
  const table = await PodTable.logIn(browser, link.url);
  const { newestPod } = fleet;
  const probed = <T>(work: () => Promise<T>) => probeDuring(() => answerOf(other, newestPod), work);

  const [, idle] = await probed(() => pause(5_000));
  const [rssBeforeMb, bytesBefore] = [memoryOf(gateway.pid).rssMb, table.receivedBytes];
  const [[firstMs, restMs], opening] = await probed(
    async () => [await table.open(), await table.waitForCounts()] as const,
  );
  const [firstBytes, total] = [table.receivedBytes - bytesBefore, await table.total()];
  if (total !== pods) throw new Error(`the table has ${total} rows instead of ${pods}`);
  say('the table is open');
  const [operations, operating] = await probed(() => operate(table));
  const [bytesPerSecond, changing] = await probed(() => measureTraffic(table, fleet));
  const [tab, rssAfterMb] = [await table.memory(), memoryOf(gateway.pid).rssMb];
  if (table.errors.length > 0) throw new Error(`the page logged errors: ${table.errors.join('\n')}`);
  const [list, listing] = await probed(() => listTable(target));

  const latency = (during: string, { p50, p99, max }: Distribution): Figure => {
    return { name: `Another client's get ${during}`, value: ms(max), p50: ms(p50), p99: ms(p99), note: 'the slowest' };
  };
  return [
    { name: `First rows of ${pods} pods on ${nodes} nodes`, value: ms(firstMs), limit: `${ms(list.ms)} (Table list)` },
    { name: 'Until the counts by status', value: ms(firstMs + restMs), note: 'every pod is parsed once' },
    {
      name: 'Received until then',
      value: `${Math.round(firstBytes / 1e3)} kB`,
      limit: `${megabytes(list.bytes / 1e6)} (Table list)`,
    },
    ...operations,
    {
      name: `Received while up to ${REPLACEMENTS_PER_SECOND} pods/s are replaced`,
      value: `${(bytesPerSecond / 1e3).toFixed(1)} kB/s`,
      note: 'newest first',
    },
    {
      name: 'Memory of the tab',
      value: megabytes(tab.rendererMb),
      note: `PSS; JavaScript heap ${megabytes(tab.heapMb)}`,
    },
    {
      name: 'Memory of the gateway',
      value: megabytes(rssAfterMb),
      limit: `${megabytes(rssBeforeMb)} (before)`,
      note: 'RSS',
    },
    latency('with no pod table', idle),
    latency('while the table opens', opening),
    latency('during sorts, filters and scrolls', operating),
    latency('while pods are replaced', changing),
    latency('during the Table list', listing),
  ];
}

async function operate(table: PodTable): Promise<Figure[]> {
  const each = async <T extends string | number>(
    name: string,
    inputs: readonly T[],
    run: (input: T) => Promise<number>,
  ): Promise<Figure> => {
    const times: number[] = [];
    for (const input of inputs) times.push(await run(input));
    const note = `the slowest; ${inputs.map((input, i) => `${input === '' ? 'none' : input}: ${Math.round(times[i]!)}`).join(', ')}`;
    return { name, value: ms(Math.max(...times)), p50: ms(median(times)), note };
  };
  await table.showWideColumns();
  return [
    await each('Filter, with 100 ms of typing delay', ['checkout', 'app=web', 'team-1 cart', ''], (text) =>
      table.filter(text),
    ),
    await each('Sort', ['Name', 'Status', 'Restarts', 'IP', 'Node', 'Age'], (column) => table.sortBy(column)),
    await each('Jump to a scroll position', [0.5, 1, 0.25, 0], (share) => table.scrollTo(share)),
  ];
}

/** Returns bytes per second. The table is sorted by age, so the new pods enter the window. */
async function measureTraffic(table: PodTable, fleet: PodFleet): Promise<number> {
  const [startMs, startBytes] = [performance.now(), table.receivedBytes];
  for (let i = 0; i < Math.min(REPLACEMENTS, pods - 1); i++)
    await Promise.all([fleet.replaceOne(), pause(1_000 / REPLACEMENTS_PER_SECOND)]);
  return ((table.receivedBytes - startBytes) * 1_000) / (performance.now() - startMs);
}

/** Sends one request after another while `work` runs. */
async function probeDuring<T>(send: () => Promise<unknown>, work: () => Promise<T>): Promise<[T, Distribution]> {
  const latenciesMs: number[] = [];
  const progress = { isDone: false };
  const probe = async (): Promise<void> => {
    do {
      const startMs = performance.now();
      await send();
      latenciesMs.push(performance.now() - startMs);
      await pause(PROBE_PAUSE_MS);
    } while (!progress.isDone);
  };
  const [result] = await Promise.all([work().finally(() => (progress.isDone = true)), probe()]);
  return [result, distributionOf(latenciesMs)];
}

/** Only downloads the list. A browser would also have to parse and sort it. */
async function listTable(target: Target): Promise<{ ms: number; bytes: number }> {
  const startMs = performance.now();
  const headers = { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };
  const [response] = await once(get({ ...target, path: '/api/v1/pods', headers, agent: false }), 'response');
  if (response.statusCode !== 200) throw new Error(`the Table list failed with status ${response.statusCode}`);
  let bytes = 0;
  for await (const chunk of response) bytes += chunk.length;
  return { ms: performance.now() - startMs, bytes };
}
