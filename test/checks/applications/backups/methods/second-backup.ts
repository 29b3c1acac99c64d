/** The cost of a first and a second backup, beside reading everything and restic alone. Times are only reported. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { BareNode, SETTLED_MS } from './bare-node.js';

const FILES = 10_000;
const FILE_BYTES = 50_000;
const TICKS_PER_SECOND = 100;

interface Cost {
  readonly cpuSeconds: number;
  readonly seconds: number;
}

/** Counts this process and the children that have exited. */
function readCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

export async function measureSecondBackup(context: PlatformContext): Promise<void> {
  const node = new BareNode(await provideRestic());
  context.teardown(() => node.remove());
  const measure = async (title: string, work: () => unknown, base?: Cost): Promise<Cost> => {
    node.sh('sync -f .');
    const [cpuSeconds, startMs] = [readCpuSeconds(), performance.now()];
    await work();
    const cost = { cpuSeconds: readCpuSeconds() - cpuSeconds, seconds: (performance.now() - startMs) / 1_000 };
    const describe = (key: keyof Cost) =>
      cost[key].toFixed(2) + (base ? ` (${(cost[key] / base[key]).toFixed(2)}x)` : '');
    context.progress.print(`${title}: ${describe('cpuSeconds')} CPU s, ${describe('seconds')} s`);
    return cost;
  };
  for (let index = 0; index < FILES; index++) {
    const directory = `${node.directory}/volume/${index % 100}`;
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${directory}/${index}`, randomBytes(FILE_BYTES));
  }
  await pause(SETTLED_MS);
  node.repository = 'volumes/alone';
  const alone = await measure('first, restic alone', () => node.sh('restic init; restic backup -q .'));
  await measure('second, restic alone', () => node.sh('restic backup -q .'));
  for (const method of ['Pause', 'Live'] as const) {
    node.repository = `volumes/${method}`;
    await measure(`first, ${method}`, () => node.backUp(method), alone);
    const full = await measure(`second, ${method}, reading everything`, () => node.backUp(method, { readsAll: true }));
    await measure(`second, ${method}`, () => node.backUp(method), full);
  }
}
