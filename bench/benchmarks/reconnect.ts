/**
 * Measures a reconnect storm: simulated agents, each with its own NATS connection, lose their connections and return
 * at the same moment. It fails unless all nodes and pods become Ready again, with no host lease lost and no pod evicted.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../schemas/meta/resource-version.js';
import { ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { targetOf } from '../harness/kubeconfig.js';
import { countLostLeases } from '../harness/lost-leases.js';
import { cpuMs, memoryOf } from '../harness/process-facts.js';
import { type Figure, ms } from '../harness/report.js';
import { Subprocess } from '../harness/subprocess.js';
import { H2Connection } from '../load/h2-connection.js';
import type { AgentCounts, AgentsCommand } from '../load/reconnecting-agents.js';
import { answerOf, post } from '../load/request.js';

const agents = Number(process.env['BENCH_NODES'] ?? 2_000);
const PODS_PER_NODE = 2;
/** Each agent takes three sockets of its process, which may be limited to 20,000 open files. */
const AGENTS_PER_PROCESS = 5_000;
/** The number of concurrent creates. */
const TOGETHER = 50;
/** One outage is shorter than the grace period. The other lasts until every node and pod is reported as not ready. */
const SHORT_OUTAGE_MS = 10_000;
const DEADLINE_MS = 300_000;
/** Polling lists all nodes and pods, which must not become the main load. */
const POLL_MS = 2_000;
const PODS = '/api/v1/namespaces/default/pods';

interface Run {
  readonly processes: ClusterProcesses;
  readonly connection: H2Connection;
  readonly loads: readonly Subprocess[];
}

export async function reconnect(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const processes = await ClusterProcesses.start({ hosts: 1 });
  const length = Math.ceil(agents / AGENTS_PER_PROCESS);
  const loads = Array.from({ length }, () => Subprocess.start('load/reconnecting-agents'));
  let connection: H2Connection | undefined;
  try {
    connection = await H2Connection.open(targetOf(processes.kubeconfig));
    const run: Run = { processes, connection, loads };
    const emptyMb = memoryMbOf(processes);
    await populate(run);
    say(`${agents} nodes and their pods are Ready`);
    const idle = memoryFigure('Memory per connected agent', emptyMb, processes);
    const short = await storm(run, 'a short outage', () => pause(SHORT_OUTAGE_MS));
    say('all agents have returned from the short outage');
    const long = await storm(run, 'a long outage', () => waitForReady(run, 0));
    return [idle, ...short, ...long, memoryFigure('Memory per agent after both storms', emptyMb, processes)];
  } finally {
    connection?.close();
    await Promise.all(loads.map((load) => load.stop()));
    await processes.stop();
  }
}

async function populate(run: Run): Promise<void> {
  const names = Array.from({ length: agents }, (_, i) => `edge-${i}`);
  for (const [i, load] of run.loads.entries()) {
    const own = names.slice(i * AGENTS_PER_PROCESS, (i + 1) * AGENTS_PER_PROCESS);
    await load.ask({ kind: 'start', natsPort: run.processes.nats.port, names: own } satisfies AgentsCommand);
  }
  const pods = names.flatMap((nodeName) =>
    Array.from({ length: PODS_PER_NODE }, (_, i) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${nodeName}-${i}` },
      spec: { nodeName, containers: [{ name: 'app', image: 'app:1' }] },
    })),
  );
  for (let first = 0; first < pods.length; first += TOGETHER)
    await Promise.all(pods.slice(first, first + TOGETHER).map((pod) => post(run.connection, PODS, pod)));
  await waitForReady(run, agents);
}

/** Sends the command to all load processes at once, and adds up their counts. */
async function command({ loads }: Run, kind: 'cut' | 'restore' | 'count'): Promise<AgentCounts> {
  const all = await Promise.all(loads.map((load) => load.ask<AgentCounts>({ kind } satisfies AgentsCommand)));
  const sum = (field: keyof AgentCounts): number => all.reduce((total, counts) => total + counts[field], 0);
  return {
    bytes: sum('bytes'),
    connected: sum('connected'),
    registrations: sum('registrations'),
    deferred: sum('deferred'),
    resumes: sum('resumes'),
    timeouts: sum('timeouts'),
    containersStarted: sum('containersStarted'),
  };
}

async function storm(run: Run, name: string, outage: () => Promise<void>): Promise<Figure[]> {
  const { processes } = run;
  const leasesLost = await countLostLeases(processes);
  await command(run, 'cut');
  await outage();
  const [cpuBefore, revisionBefore] = [cpuOf(processes), await nodesRevision(run)];
  const startedMs = performance.now();
  await command(run, 'restore');
  await until('all agents to reconnect', async () => (await command(run, 'count')).connected === agents);
  await waitForReady(run, agents);
  const elapsedMs = performance.now() - startedMs;
  const [host, nats, redis] = cpuOf(processes).map((spent, i) => (spent - cpuBefore[i]!) / agents);
  const { bytes, registrations, deferred } = await command(run, 'count');
  const lost = (await countLostLeases(processes)) - leasesLost;
  if (lost > 0) throw new Error(`the host lost its lease ${lost} times after ${name}`);
  const writes = (await nodesRevision(run)) - revisionBefore;
  return [
    {
      name: `${agents} agents Ready after ${name}`,
      value: `${(elapsedMs / 1_000).toFixed(0)} s`,
      note: `${registrations} full registrations, ${deferred} deferred, ${writes} Node writes`,
    },
    { name: `Host CPU per agent after ${name}`, value: ms(host!), note: `NATS ${ms(nats!)}, Redis ${ms(redis!)}` },
    { name: `Bytes per agent after ${name}`, value: `${(bytes / agents / 1_000).toFixed(1)} kB`, note: 'without TLS' },
  ];
}

/** Waits until this many of the agents' nodes are Ready, with their pods. Rejects if a pod has been evicted. */
function waitForReady({ connection }: Run, count: number): Promise<void> {
  const list = async <T>(path: string) => ((await answerOf(connection, path)) as { items: T[] }).items;
  const isReady = ({ status }: Node | Pod) => conditionOf(status?.conditions, 'Ready')?.status === 'True';
  return until(`${count} nodes and their pods to be Ready`, async () => {
    const nodes = (await list<Node>('/api/v1/nodes')).filter(({ metadata }) => metadata.name.startsWith('edge-'));
    if (nodes.filter(isReady).length !== count) return false;
    const pods = (await list<Pod>(PODS)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    if (pods.length < agents * PODS_PER_NODE)
      throw new Error(`${agents * PODS_PER_NODE - pods.length} pods were evicted`);
    return pods.filter(isReady).length === count * PODS_PER_NODE;
  });
}

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await holds()); await pause(POLL_MS))
    if (performance.now() > endMs) throw new Error(`timed out waiting for ${what}`);
}

async function nodesRevision({ connection }: Run): Promise<number> {
  const list = (await answerOf(connection, '/api/v1/nodes?limit=1')) as { metadata: { resourceVersion: string } };
  return decodeResourceVersion(list.metadata.resourceVersion)!.revision;
}

const cpuOf = ({ hosts, nats, redis }: ClusterProcesses): number[] =>
  [hosts[0]!, nats, redis].map(({ pid }) => cpuMs(pid));

const memoryMbOf = ({ hosts, nats }: ClusterProcesses): number[] =>
  [hosts[0]!, nats].map(({ pid }) => memoryOf(pid).rssMb);

function memoryFigure(name: string, emptyMb: readonly number[], processes: ClusterProcesses): Figure {
  const [host, nats] = memoryMbOf(processes).map((mb, i) => Math.round(((mb - emptyMb[i]!) * 1_000) / agents));
  return { name, value: `${host} kB`, note: `host RSS, with ${PODS_PER_NODE} pods per node; NATS ${nats} kB` };
}
