/** Runs one round of one workload in a subprocess. */
import { setTimeout as pause } from 'node:timers/promises';
import { answerParent } from '../harness/subprocess.js';
import { type Distribution, distributionOf } from '../harness/distribution.js';
import { BenchCluster } from './bench-cluster.js';
import { Churn } from './churn.js';
import { nodeOf, podOf, NAMED_NODE } from './templates.js';
import { type Plan, type PodsStep, shortened, type Step, workloads } from './workloads.js';

export interface WorkloadRun {
  readonly workload: string;
  readonly nodes: number;
  readonly isQuick: boolean;
}

export interface WorkloadResult {
  readonly pods: number;
  /** From the first create until the last pod was bound. */
  readonly perSecond: number;
  /** Main-thread CPU time per pod, which determines the rate on an otherwise idle machine. */
  readonly cpuMicros: number;
  /** Per pod, from its create being sent until it is bound. */
  readonly latencyMs: Distribution;
}

/** After a failure the parent starts another process. */
answerParent(async ({ workload, nodes, isQuick }: WorkloadRun): Promise<WorkloadResult> => {
  const found = workloads.find(({ name }) => name === workload);
  if (!found) throw new Error(`unknown workload ${workload}`);
  if (!isQuick) await inCluster(WARM_UP);
  const plan = found.plan(nodes);
  return inCluster(isQuick ? shortened(plan) : plan);
});

/** The server's code is fully optimized after a few thousand requests, and real servers run longer than that. */
const WARM_UP: Plan = {
  nodes: 200,
  before: [],
  measured: { kind: 'pods', template: 'default', count: 5_000, namespace: 'default' },
};

async function inCluster(plan: Plan): Promise<WorkloadResult> {
  const cluster = await BenchCluster.open();
  try {
    return await measured(cluster, plan);
  } finally {
    await cluster.close();
  }
}

async function measured(cluster: BenchCluster, plan: Plan): Promise<WorkloadResult> {
  await createNodes(cluster, plan);
  const churns: Churn[] = [];
  for (const [i, step] of plan.before.entries()) await run(cluster, step, `before-${i}`, churns);
  globalThis.gc?.();
  await pause(SETTLE_MS);
  const { measured: step } = plan;
  const sentAtMs = new Float64Array(step.count);
  const startedAt = performance.now();
  const cpuBefore = process.threadCpuUsage();
  await createPods(cluster, step, 'measured', sentAtMs);
  const { user, system } = process.threadCpuUsage(cpuBefore);
  const tookMs = performance.now() - startedAt;
  for (const churn of churns) await churn.stop();
  const latencies = Array.from(sentAtMs, (sent, i) => {
    return cluster.bindings.boundAtMs.get(`${step.namespace}/measured-${i}`)! - sent;
  });
  return {
    pods: step.count,
    perSecond: (step.count / tookMs) * 1_000,
    cpuMicros: (user + system) / step.count,
    latencyMs: distributionOf(latencies),
  };
}

/** Time for the events and conditions of the setup steps to be written. */
const SETTLE_MS = 500;

async function createNodes(cluster: BenchCluster, { nodes, zones, namedNodePods }: Plan): Promise<void> {
  const { client } = cluster;
  await cluster.each(nodes, (i) =>
    client.create('nodes', nodeOf(`node-${i}`, { ...(zones && { zone: zones[i % zones.length] }) })),
  );
  if (namedNodePods) await client.create('nodes', nodeOf(NAMED_NODE, { pods: namedNodePods }));
}

async function run(cluster: BenchCluster, step: Step, name: string, churns: Churn[]): Promise<void> {
  if (step.kind === 'pods') return createPods(cluster, step, name);
  const bound = [...cluster.bindings.boundAtMs.keys()];
  const deletable = step.kind === 'delete' ? bound.filter((key) => key.startsWith(`${step.namespace}/`)) : [];
  churns.push(new Churn(cluster.client, step, deletable));
}

/** Resolves when the pods are bound. */
async function createPods(cluster: BenchCluster, step: PodsStep, name: string, sentAtMs?: Float64Array): Promise<void> {
  const { template, count, namespace, unbound } = step;
  const { client, bindings } = cluster;
  const boundBefore = bindings.bound(namespace);
  const creating = cluster.each(count, (i) => {
    if (sentAtMs) sentAtMs[i] = performance.now();
    return client.create('pods', podOf(template, namespace, `${name}-${i}`));
  });
  if (unbound) return creating;
  await Promise.all([creating, bindings.until(namespace, boundBefore + count)]);
}
