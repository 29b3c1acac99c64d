/** What somebody sees who has just started a cluster of 5,000 simulated nodes: kubectl's own time counts, and little of the server's code is optimized yet. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { median } from '../harness/distribution.js';
import { cpuMs } from '../harness/process-facts.js';
import { type Figure, ms } from '../harness/report.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter } from '../load/pod-counter.js';
import { deployment } from './rollout.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const nodes = Number(process.env['BENCH_NODES'] ?? 5_000);
const pods = 10_000;

/** A start goes on after its ready line: controllers look at all nodes, and each node gets a range for its pods. */
const moments = { 'at its ready line': 0, 'ten seconds later': 10_000 };

export async function firstApply(say: (text: string) => void): Promise<readonly Figure[]> {
  const all = Object.entries(moments).map(([name, waitMs]) => ({ name, waitMs, times: new Array<number>() }));
  for (let round = 1; round <= rounds; round++)
    for (const { name, waitMs, times } of all) {
      const troupe = await TroupeServer.start({ nodes });
      try {
        await pause(waitMs);
        const before = cpuMs(troupe.pid);
        const boundMs = await untilBound(troupe);
        times.push(boundMs);
        say(`round ${round}, ${name}: bound after ${ms(boundMs)}, with ${ms(cpuMs(troupe.pid) - before)} of CPU`);
      } finally {
        await troupe.stop();
      }
    }
  return all.map(({ name, times }) => ({
    name: `kubectl apply of ${pods} replicas on ${nodes} new nodes, ${name}: all bound`,
    value: ms(median(times)),
    note: `from ${ms(Math.min(...times))} to ${ms(Math.max(...times))}`,
  }));
}

async function untilBound({ target, dataFolder, kubeconfig }: TroupeServer): Promise<number> {
  const file = path.join(dataFolder, 'large.json');
  writeFileSync(file, JSON.stringify(deployment('large', pods)));
  const connection = await H2Connection.open(target);
  const bound = new PodCounter(connection, '"nodeName":"');
  const cache = path.join(dataFolder, 'kubectl');
  const startedAt = performance.now();
  await promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, '--cache-dir', cache, 'apply', '-f', file]);
  await bound.until(pods);
  const boundMs = performance.now() - startedAt;
  connection.close();
  return boundMs;
}
