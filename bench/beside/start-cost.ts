/** Measures `npm start` with an empty data directory, from process start until ready. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { costUnit, countIn, countingLine, countsInstructions } from './cost.js';
import type { Measured } from './comparisons.js';
import { cpuMsOf } from './process-tree.js';
import { ReleasedServer } from './released-server.js';

export async function startCost(root: string): Promise<Measured> {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-perf-'));
  const file = path.join(folder, 'count');
  const startedAt = performance.now();
  const server = await ReleasedServer.start(root, { under: countsInstructions ? countingLine(file) : [] });
  const readyMs = performance.now() - startedAt;
  const cpuMs = cpuMsOf(server.pid);
  await server.kill(); // A graceful shutdown would be counted too.
  const cost = countsInstructions ? countIn(readFileSync(file, 'utf8')) : cpuMs;
  rmSync(folder, { recursive: true });
  return { [`start, ${costUnit}`]: cost, 'start, ms until ready': readyMs };
}
