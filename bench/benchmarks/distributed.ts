/** Measures the start and the idle memory of `troupe up --hosts 3 --nodes 3`, beside one process with one node in a container. */
import { setTimeout as pause } from 'node:timers/promises';
import { Progress } from '../../server/process/progress.js';
import { startUserMachine, type UserMachine } from '../../test/harness/platforms/user-machine.js';
import { median } from '../harness/distribution.js';
import type { Figure } from '../harness/report.js';

type Say = (text: string) => void;

interface Measured {
  readonly startSeconds: number;
  readonly pssMb: number;
}

const ROUNDS = 3;
/** V8 shrinks its young generation only after 100 to 110 s without a major collection. */
const SETTLE_MS = Number(process.env['BENCH_SETTLE_MS'] ?? 120_000);
/** The machine has a process namespace of its own. The engine's processes are those that it had before. */
const SUM_PSS = `cat /proc/[0-9]*/smaps_rollup 2> /dev/null | awk '/^Pss:/ { sum += $2 } END { print sum }'`;

export async function distributed(say: Say): Promise<readonly Figure[]> {
  if (process.geteuid?.() !== 0) return [{ name: 'Distributed form', value: 'skipped', note: 'needs root' }];
  const teardowns: (() => unknown)[] = [];
  try {
    const context = {
      progress: new Progress(),
      teardown: (undo: () => unknown) => void teardowns.push(undo),
      note: say,
    };
    const machine = await startUserMachine(context, 'linux');
    const single = await measure(machine, ['--node-container', 'on'], say);
    const ours = await measure(machine, ['--hosts', '3', '--nodes', '3'], say);
    const figure = (name: string, field: keyof Measured, format: (value: number) => string): Figure => ({
      name: `Three hosts and three nodes on one machine: ${name}`,
      value: format(ours[field]),
      limit: `${format(single[field])} (one process, and one node in a container)`,
      ratio: ours[field] / single[field],
    });
    return [
      figure('time until ready', 'startSeconds', (seconds) => `${seconds.toFixed(1)} s`),
      figure('idle memory (PSS)', 'pssMb', (megabytes) => `${Math.round(megabytes)} MB`),
    ];
  } finally {
    for (const undo of teardowns.reverse()) await undo();
  }
}

/** Each start creates a new cluster. The first is not counted, because it may build an image. */
async function measure({ user, onEngineMachine }: UserMachine, flags: readonly string[], say: Say): Promise<Measured> {
  const readPssMb = async (): Promise<number> => (Number(await onEngineMachine(SUM_PSS)) * 1_024) / 1e6;
  const seconds: number[] = [];
  let pssMb = 0;
  for (let round = 0; round <= ROUNDS; round++) {
    const beforeMb = await readPssMb();
    const startMs = performance.now();
    await user.troupe('up', '--detach', ...flags);
    seconds.push((performance.now() - startMs) / 1_000);
    say(`up ${flags.join(' ')}: ready after ${seconds.at(-1)!.toFixed(1)} s`);
    if (round === ROUNDS) {
      say(`waiting ${SETTLE_MS / 1_000} s`);
      await pause(SETTLE_MS);
      pssMb = (await readPssMb()) - beforeMb;
    }
    await user.troupe('down', '--purge', '--yes');
  }
  return { startSeconds: median(seconds.slice(1)), pssMb };
}
