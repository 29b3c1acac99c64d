/**
 * Measures a server with 100,000 objects of 2 kB, with labels and managedFields: its memory at once and when idle, its
 * longest major garbage collection, and how soon it serves the objects after a restart.
 */
import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { ageStore } from '../harness/aged-store.js';
import { median } from '../harness/distribution.js';
import { memoryOf } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms } from '../harness/report.js';
import { newDataDirectory, TroupeServer } from '../harness/troupe-server.js';
import type { FillRun } from '../load/fill.js';
import { pathOf } from '../load/bodies.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const objects = Number(process.env['BENCH_OBJECTS'] ?? 100_000);
const settleMs = Number(process.env['BENCH_SETTLE_MS'] ?? 120_000);
/** Matches the pause time of a major garbage collection. */
const majorPause = /Mark-Compact[^\n]*? MB, (?:pooled: [^\n]*? MB, )?([\d.]+) \//g;
const selector = '?labelSelector=tier%3Dconfig&limit=500';
const mb = (value: number) => `${Math.round(value)} MB`;

export async function manyObjects(say: (text: string) => void): Promise<readonly Figure[]> {
  const data = newDataDirectory();
  try {
    const filled = await TroupeServer.start({ data, nodeFlags: ['--trace-gc'] });
    const load = Subprocess.start('load/fill');
    await load.ask({ target: filled.target, objects } satisfies FillRun);
    await asked(filled, `${pathOf.configmap}${selector}`);
    const afterFill = memoryOf(filled.pid);
    const pauses = [...filled.output.matchAll(majorPause)].map(([, took]) => Number(took));
    say(
      `objects created: RSS ${mb(afterFill.rssMb)}, of which file-backed ${mb(afterFill.fileMb)}; major collections ${pauses.join(', ')} ms`,
    );
    await load.stop();
    await pause(settleMs);
    const idle = memoryOf(filled.pid);
    await filled.stop();
    const fresh = await restarts(data, 'restart', say);
    await ageStore(data, 'configmaps');
    const aged = await restarts(data, 'restart a day later', say);
    const name = `${objects.toLocaleString('en-US')} objects of 2 kB`;
    return [
      {
        name: `Memory after creating ${name}`,
        value: mb(afterFill.rssMb - afterFill.fileMb),
        note: `excludes the page cache of the store's file; ${mb(median(fresh.memoryMb))} after a restart, since objects are loaded on demand`,
      },
      {
        name: `Memory (RSS) with ${name}, after ${settleMs / 1_000} idle seconds`,
        value: mb(idle.rssMb),
        note: `includes ${mb(idle.fileMb)} of mapped files`,
      },
      {
        name: `Longest major GC pause while creating ${name}`,
        value: ms(Math.max(0, ...pauses)),
        note: `${pauses.length} major collections`,
      },
      { name: `Time from a restart to the first list page, ${name}`, value: ms(median(fresh.servedMs)) },
      {
        name: `Time from a restart to the first list page, ${name}, one day old`,
        value: ms(median(aged.servedMs)),
        note: 'the objects are older than the change log',
      },
    ];
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

interface Restarts {
  readonly servedMs: readonly number[];
  readonly memoryMb: readonly number[];
}

/** Measures the time from process start to the first list response. */
async function restarts(data: string, name: string, say: (text: string) => void): Promise<Restarts> {
  const [servedMs, memoryMb]: [number[], number[]] = [[], []];
  for (let round = 1; round <= rounds; round++) {
    const startedAt = performance.now();
    const troupe = await TroupeServer.start({ data });
    await asked(troupe, `${pathOf.configmap}${selector}`);
    servedMs.push(performance.now() - startedAt);
    const { rssMb, fileMb } = memoryOf(troupe.pid);
    memoryMb.push(rssMb - fileMb);
    say(
      `${name} ${round}: ready ${ms(troupe.readyMs)}, served ${ms(servedMs.at(-1)!)}, RSS ${mb(rssMb)}, of which file-backed ${mb(fileMb)}`,
    );
    await troupe.stop();
  }
  return { servedMs, memoryMb };
}

async function asked(troupe: TroupeServer, path: string): Promise<void> {
  const connection = await H2Connection.open(troupe.target);
  const list = (await answerOf(connection, path)) as { items: readonly unknown[] };
  connection.close();
  if (list.items.length === 0) throw new Error(`the list ${path} is empty`);
}
