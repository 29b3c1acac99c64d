/** Measures the CPU time of `troupe k get pods` as the package runs it. The baseline is the kubectl on the PATH. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findExecutable } from '../../runtime/programs/find-executable.js';
import { ownRoot } from '../../test/harness/checkout.js';
import { usedCpuSeconds } from '../../test/harness/record-times.js';
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { TroupeServer } from '../harness/troupe-server.js';

const name = 'CPU time of `troupe k get pods`';
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
/** Linux counts the CPU time of children in units of 10 ms. */
const RUNS_PER_ROUND = 10;

export async function client(say: (text: string) => void): Promise<readonly Figure[]> {
  const kubectl = findExecutable('kubectl');
  if (!kubectl || process.platform !== 'linux') return [{ name, value: 'skipped', note: 'needs Linux and kubectl' }];
  const server = await TroupeServer.start();
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-bench-'));
  try {
    const launcher = layOutPackage(directory);
    const env = { ...process.env, KUBECONFIG: server.kubeconfig, KUBECACHEDIR: path.join(directory, 'cache') };
    execFileSync(kubectl, ['create', 'deployment', 'web', '--image=web:1', '--replicas=3'], { env });
    const results: { ownMs: number; kubectlMs: number }[] = [];
    for (let round = 0; round <= ROUNDS; round++) {
      const ownMs = cpuMsPerRun(launcher, ['k', 'get', 'pods'], env);
      const kubectlMs = cpuMsPerRun(kubectl, ['get', 'pods'], env);
      say(`${round === 0 ? 'warm-up' : `round ${round}`}: kubectl ${ms(kubectlMs)}, Troupe ${ms(ownMs)}`);
      if (round > 0) results.push({ ownMs, kubectlMs });
    }
    const value = ms(median(results.map(({ ownMs }) => ownMs)));
    const limit = `${ms(median(results.map(({ kubectlMs }) => kubectlMs)))} (kubectl)`;
    return [{ name, value, limit, ratio: median(results.map(({ ownMs, kubectlMs }) => ownMs / kubectlMs)) }];
  } finally {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the launcher. Like the package, the directory has no sources that it would first check for changes. */
function layOutPackage(directory: string): string {
  for (const file of ['cli/troupe.sh', 'cli/node-flags']) cpSync(path.join(ownRoot, file), path.join(directory, file));
  for (const shared of ['build', 'node_modules']) symlinkSync(path.join(ownRoot, shared), path.join(directory, shared));
  return path.join(directory, 'cli/troupe.sh');
}

/** Leaves out this process's own time for starting the program. */
function cpuMsPerRun(program: string, args: readonly string[], env: NodeJS.ProcessEnv): number {
  const [beforeSeconds, ownBefore] = [usedCpuSeconds(), process.cpuUsage()];
  for (let run = 0; run < RUNS_PER_ROUND; run++) execFileSync(program, args, { env, stdio: 'ignore' });
  const { user, system } = process.cpuUsage(ownBefore);
  return (1_000 * (usedCpuSeconds() - beforeSeconds) - (user + system) / 1_000) / RUNS_PER_ROUND;
}
