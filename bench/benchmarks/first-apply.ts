/**
 * Measures the first `kubectl apply` on a newly started cluster of 5,000 simulated nodes. The time includes kubectl's
 * own, and little of the server's code has been optimized yet.
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { SimulatedCluster } from '../harness/simulated-cluster.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter, READY } from '../load/pod-counter.js';
import { deployment } from './rollout.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const nodes = Number(process.env['BENCH_NODES'] ?? 5_000);
const pods = Number(process.env['BENCH_PODS']?.split(',').at(-1) ?? 10_000);

/** Startup work continues after the ready line: controllers sync all nodes, and each node is assigned a pod CIDR. */
const moments = { 'right after startup': 0, '10 s after startup': 10_000 };

export async function firstApply(say: (text: string) => void): Promise<readonly Figure[]> {
  const all = Object.entries(moments).map(([name, waitMs]) => ({ name, waitMs, times: new Array<number>() }));
  for (let round = 1; round <= rounds; round++)
    for (const { name, waitMs, times } of all) {
      const troupe = await SimulatedCluster.start(nodes);
      try {
        await pause(waitMs);
        const before = troupe.cpuMs();
        const readyMs = await untilReady(troupe);
        times.push(readyMs);
        say(`round ${round}, ${name}: ready after ${ms(readyMs)}, with ${ms(troupe.cpuMs() - before)} of CPU`);
      } finally {
        await troupe.stop();
      }
    }
  return all.map(({ name, times }) => ({
    name: `Time from kubectl apply until ${pods} pods are ready on ${nodes} nodes, ${name}`,
    value: ms(median(times)),
    note: `range: ${ms(Math.min(...times))} to ${ms(Math.max(...times))}`,
  }));
}

async function untilReady({ target, kubeconfig }: SimulatedCluster): Promise<number> {
  const directory = path.dirname(kubeconfig);
  const file = path.join(directory, 'large.json');
  writeFileSync(file, JSON.stringify(deployment('large', pods)));
  const connection = await H2Connection.open(target);
  const ready = new PodCounter(connection, READY);
  const cache = path.join(directory, 'kubectl');
  const startedAt = performance.now();
  await promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, '--cache-dir', cache, 'apply', '-f', file]);
  await ready.until(pods);
  const readyMs = performance.now() - startedAt;
  connection.close();
  return readyMs;
}
