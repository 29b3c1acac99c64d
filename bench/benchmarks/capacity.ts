/**
 * Fills a cluster with 300,000 pods on 20,000 simulated nodes, and measures each process's memory and the API's latency.
 * It fails if a pod or node is not ready at the end, or if a host has lost its lease.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Node } from '../../schemas/meta/object.js';
import { type ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { distributionOf } from '../harness/distribution.js';
import { targetOf } from '../harness/kubeconfig.js';
import { addAgent, NODES_PER_AGENT, startLargeCluster } from '../harness/large-cluster.js';
import { countLostLeases } from '../harness/lost-leases.js';
import { cpuMs, memoryOf } from '../harness/process-facts.js';
import { type Figure, ms } from '../harness/report.js';
import { type ApiLatencies, measureApiLatencies } from '../load/api-latencies.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf, post } from '../load/request.js';
import { deployment } from './rollout.js';

const nodes = Number(process.env['BENCH_NODES'] ?? 20_000);
const pods = Number(process.env['BENCH_PODS']?.split(',').at(-1) ?? 300_000);
/** A second host would cache most pods again, which does not fit into 24 GB beside the agents. */
const HOSTS = 1;
/** Each Deployment has its own namespace. */
const PODS_PER_DEPLOYMENT = 1_000;
const ROLLOUTS_AT_ONCE = 2;
const ROLLOUT_DEADLINE_MS = 300_000;
const POLL_MS = 250;
const FIRST_LIST_ATTEMPTS = 10;

/** Without a limit, each agent would let its heap grow as if it had the machine's memory to itself. */
const agentHeapMb = Math.ceil(200 + (0.022 * pods) / Math.ceil(nodes / NODES_PER_AGENT));
const namespaces = Array.from({ length: Math.ceil(pods / PODS_PER_DEPLOYMENT) }, (_, i) => `team-${i}`);
const replicasIn = (index: number): number => Math.min(PODS_PER_DEPLOYMENT, pods - index * PODS_PER_DEPLOYMENT);
const deploymentsIn = (namespace: string): string => `/apis/apps/v1/namespaces/${namespace}/deployments`;

export async function capacity(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const processes = await startLargeCluster(HOSTS, nodes, [`--max-old-space-size=${agentHeapMb}`]);
  const connection = await H2Connection.open(targetOf(processes.kubeconfig));
  try {
    await rollOut(connection, 0);
    const baseline = await measureApiLatencies(connection, namespaces[0]!);
    const startedMs = performance.now();
    await grow(processes, connection, say);
    const fillSeconds = (performance.now() - startedMs) / 1_000;
    const firstList = await timeFirstList(connection);
    const usage = startUsage(processes);
    const full = await measureApiLatencies(connection, namespaces[0]!);
    const figures = [...usage(), firstList, ...latencyFigures(full, baseline)];
    await verify(connection, processes);
    return [{ name: `${pods} pods ready on ${nodes} nodes`, value: `${fillSeconds.toFixed(0)} s` }, ...figures];
  } finally {
    connection.close();
    await processes.stop();
  }
}

/** Adds one agent's nodes at a time, and then their share of the pods. The first Deployment exists already. */
async function grow(processes: ClusterProcesses, connection: H2Connection, say: (text: string) => void): Promise<void> {
  const startedMs = performance.now();
  let next = 1;
  for (let before = 0; before < nodes; before += NODES_PER_AGENT) {
    const total = Math.min(before + NODES_PER_AGENT, nodes);
    if (before > 0) await addAgent(processes, nodes);
    const end = Math.ceil((namespaces.length * total) / nodes);
    const work = async (): Promise<void> => {
      while (next < end) await rollOut(connection, next++);
    };
    await Promise.all(Array.from({ length: ROLLOUTS_AT_ONCE }, work));
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0);
    const memory = namedProcesses(processes).reduce((sum, [, pid]) => sum + memoryOf(pid).rssMb, 0);
    const ready = Math.min(pods, next * PODS_PER_DEPLOYMENT);
    say(`${total} nodes and ${ready} pods are ready after ${seconds} s, in ${Math.round(memory)} MB`);
  }
}

/** The gateway loads all pods for this list, unless it still follows them. A list that times out is repeated. */
async function timeFirstList(connection: H2Connection): Promise<Figure> {
  const startedMs = performance.now();
  for (let attempt = 1; ; attempt++) {
    try {
      await answerOf(connection, '/api/v1/pods?limit=1');
      return {
        name: `First list of ${pods} pods`,
        value: ms(performance.now() - startedMs),
        note: `attempt ${attempt}`,
      };
    } catch (error) {
      if (attempt === FIRST_LIST_ATTEMPTS) throw error;
      await pause(POLL_MS);
    }
  }
}

async function rollOut(connection: H2Connection, index: number): Promise<void> {
  const name = namespaces[index]!;
  await post(connection, '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await post(connection, deploymentsIn(name), deployment('web', replicasIn(index)));
  for (const endMs = performance.now() + ROLLOUT_DEADLINE_MS; !(await isReady(connection, index)); await pause(POLL_MS))
    if (performance.now() > endMs) throw new Error(`the Deployment in ${name} did not become ready`);
}

async function isReady(connection: H2Connection, index: number): Promise<boolean> {
  const answer = await answerOf(connection, `${deploymentsIn(namespaces[index]!)}/web`);
  return (answer as { status?: { readyReplicas?: number } }).status?.readyReplicas === replicasIn(index);
}

async function verify(connection: H2Connection, processes: ClusterProcesses): Promise<void> {
  for (const [index, name] of namespaces.entries())
    if (!(await isReady(connection, index))) throw new Error(`the Deployment in ${name} is no longer ready`);
  let [ready, token] = [0, ''];
  do {
    const page = (await answerOf(connection, `/api/v1/nodes?limit=1000&continue=${encodeURIComponent(token)}`)) as List;
    ready += page.items.filter(({ status }) => conditionOf(status?.conditions, 'Ready')?.status === 'True').length;
    token = page.metadata.continue ?? '';
  } while (token !== '');
  if (ready !== nodes) throw new Error(`${ready} of ${nodes} nodes are Ready`);
  const lost = await countLostLeases(processes);
  if (lost > 0) throw new Error(`hosts lost their leases ${lost} times`);
}

interface List {
  readonly items: readonly Node[];
  readonly metadata: { readonly continue?: string };
}

function namedProcesses({
  hosts,
  gateway,
  nats,
  redis,
  nodes: agents,
}: ClusterProcesses): (readonly [string, number])[] {
  return [
    ...hosts.map(({ pid }, i) => [`host ${i + 1}`, pid] as const),
    ['the gateway', gateway.pid],
    ['NATS', nats.pid],
    ['Redis', redis.pid],
    ...agents.map(({ pid }, i) => [`simulated agent ${i + 1}`, pid] as const),
  ];
}

/** Returns a function that reports each process's memory, and its CPU usage since this call. */
function startUsage(processes: ClusterProcesses): () => Figure[] {
  const named = namedProcesses(processes);
  const [sinceMs, before] = [performance.now(), named.map(([, pid]) => cpuMs(pid))];
  return () =>
    named.map(([name, pid], i) => ({
      name: `Memory of ${name} with ${pods} pods`,
      value: `${Math.round(memoryOf(pid).rssMb)} MB`,
      note: `RSS; ${((cpuMs(pid) - before[i]!) / (performance.now() - sinceMs)).toFixed(2)} cores`,
    }));
}

function latencyFigures(full: ApiLatencies, baseline: ApiLatencies): Figure[] {
  return [...full].map(([request, latenciesMs]) => {
    const [{ p50, p99 }, small] = [distributionOf(latenciesMs), distributionOf(baseline.get(request)!)];
    return {
      name: `${request} with ${pods} pods`,
      value: ms(p99),
      limit: `${ms(small.p99)} (p99 with ${replicasIn(0)} pods)`,
      p50: ms(p50),
      p99: ms(p99),
    };
  });
}
