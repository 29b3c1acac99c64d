/**
 * Measures the time from process start until ready, with an empty store and with 10,000 objects. The baseline is a
 * Node.js process that only starts a TLS server.
 */
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { median, distributionOf } from '../harness/distribution.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms } from '../harness/report.js';
import { newDataDirectory, TroupeServer } from '../harness/troupe-server.js';
import type { FillRun } from '../load/fill.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
const objects = 10_000;
const bareProgram = "require('node:http2').createSecureServer({}).listen(0, () => process.exit(0))";

export async function start(say: (text: string) => void): Promise<readonly Figure[]> {
  const filled = await filledFolder();
  const [bare, empty, full]: [number[], number[], number[]] = [[], [], []];
  try {
    for (let round = 0; round < rounds; round++) {
      bare.push(await bareStart());
      empty.push(await readyMs());
      full.push(await readyMs(filled));
      say(
        `round ${round + 1}: baseline ${ms(bare.at(-1)!)}, empty ${ms(empty.at(-1)!)}, ${objects} objects ${ms(full.at(-1)!)}`,
      );
    }
  } finally {
    rmSync(filled, { recursive: true, force: true });
  }
  return [figure('Startup time, empty store', empty, bare), figure(`Startup time, ${objects} objects`, full, bare)];
}

async function readyMs(data?: string): Promise<number> {
  const troupe = await TroupeServer.start({ data });
  await troupe.stop();
  return troupe.readyMs;
}

async function filledFolder(): Promise<string> {
  const data = newDataDirectory();
  const troupe = await TroupeServer.start({ data });
  const load = Subprocess.start('load/fill');
  await load.ask({ target: troupe.target, objects } satisfies FillRun);
  await Promise.all([load.stop(), troupe.stop()]);
  return data;
}

function bareStart(): Promise<number> {
  const startedAt = performance.now();
  return new Promise((resolve) => {
    spawn(process.execPath, ['-e', bareProgram], { stdio: 'ignore' }).once('exit', () =>
      resolve(performance.now() - startedAt),
    );
  });
}

function figure(name: string, tookMs: number[], bare: readonly number[]): Figure {
  const value = median(tookMs);
  const spread = distributionOf([...tookMs]);
  return {
    name,
    value: ms(value),
    limit: `${ms(median(bare))} (empty Node.js HTTP/2 server)`,
    ratio: value / median(bare),
    p50: ms(spread.p50),
    p99: ms(spread.p99),
  };
}
