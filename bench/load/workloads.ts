/** Tasks for the workload controllers of Troupe or Kubernetes. Each resolves when the status reports it done. */
import { deployment, deployments } from '../benchmarks/rollout.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from './h2-connection.js';
import { ObjectCounter } from './object-counter.js';
import { post, put } from './request.js';
import { daemonSet, job, pod, statefulSet } from './workload-objects.js';

const pods = '/api/v1/namespaces/default/pods';
const jobs = '/apis/batch/v1/namespaces/default/jobs';
const statefulSets = '/apis/apps/v1/namespaces/default/statefulsets';
const daemonSets = '/apis/apps/v1/namespaces/default/daemonsets';
const inFlight = 64;

export interface Scale {
  readonly jobs: number;
  readonly members: number;
  readonly nodes: number;
}

export interface Workload {
  readonly name: string;
  run(target: Target): Promise<void>;
}

/** Run these in order, once per cluster. */
export const workloadsOf = ({ jobs: count, members, nodes }: Scale): readonly Workload[] => [
  { name: `Time until ${count} single-pod Jobs are complete`, run: (target) => runJobs(target, count) },
  {
    name: `Time until a parallel StatefulSet of ${members} pods is ready`,
    run: (target) => runStatefulSet(target, members),
  },
  { name: `Time until a DaemonSet is ready on ${nodes} nodes`, run: (target) => runDaemonSet(target, nodes) },
  { name: 'Rolling update of that DaemonSet, 10 % at a time', run: (target) => rollOut(target, nodes) },
  { name: `Time until a Deployment of ${nodes} pods is ready`, run: (target) => runDeployment(target, nodes) },
  { name: `Time until ${nodes} pods are created and scheduled`, run: (target) => schedulePods(target, nodes) },
];

async function createAll(count: number, create: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async () => {
    while (next < count) await create(next++);
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
}

function runJobs(target: Target, count: number): Promise<void> {
  return watched(target, jobs, ['"type":"Complete"'], async (connection, complete) => {
    await createAll(count, (i) => post(connection, jobs, job(`job-${i}`)));
    await complete.until(count);
  });
}

function schedulePods(target: Target, count: number): Promise<void> {
  return watched(target, `${pods}?labelSelector=app%3Dbare`, ['"nodeName":"'], async (connection, bound) => {
    await createAll(count, (i) => post(connection, pods, pod(`bare-${i}`, 'bare')));
    await bound.until(count);
  });
}

function runDeployment(target: Target, replicas: number): Promise<void> {
  return watched(target, deployments, [`"readyReplicas":${replicas}`], async (connection, ready) => {
    await post(connection, deployments, deployment('web', replicas));
    await ready.until(1);
  });
}

function runStatefulSet(target: Target, members: number): Promise<void> {
  return watched(target, statefulSets, [`"readyReplicas":${members}`], async (connection, ready) => {
    await post(connection, statefulSets, statefulSet('db', members));
    await ready.until(1);
  });
}

function runDaemonSet(target: Target, nodes: number): Promise<void> {
  return watched(target, daemonSets, [`"numberAvailable":${nodes}`], async (connection, ready) => {
    await post(connection, daemonSets, daemonSet('agent', '1'));
    await ready.until(1);
  });
}

function rollOut(target: Target, nodes: number): Promise<void> {
  const marks = ['"observedGeneration":2', `"updatedNumberScheduled":${nodes}`, `"numberAvailable":${nodes}`];
  return watched(target, daemonSets, marks, async (connection, ready) => {
    await put(connection, `${daemonSets}/agent`, daemonSet('agent', '2'));
    await ready.until(1);
  });
}

/** Runs `work` on a new connection. Closing it also ends the watch. */
async function watched(
  target: Target,
  path: string,
  marks: readonly string[],
  work: (connection: H2Connection, counter: ObjectCounter) => Promise<void>,
): Promise<void> {
  const connection = await H2Connection.open(target);
  try {
    await work(connection, new ObjectCounter(connection, path, marks));
  } finally {
    connection.close();
  }
}
