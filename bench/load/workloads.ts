/** Tasks for the workload controllers of Troupe or Kubernetes. Each resolves when the status reports it done. */
import type { Target } from '../harness/target.js';
import { H2Connection } from './h2-connection.js';
import { ObjectCounter } from './object-counter.js';
import { post, put } from './request.js';
import { daemonSet, job, statefulSet } from './workload-objects.js';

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
];

function runJobs(target: Target, count: number): Promise<void> {
  return watched(target, jobs, ['"type":"Complete"'], async (connection, complete) => {
    let next = 0;
    const worker = async () => {
      while (next < count) await post(connection, jobs, job(`job-${next++}`));
    };
    await Promise.all(Array.from({ length: inFlight }, worker));
    await complete.until(count);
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
