/** What the processes of a cluster have in common: a log file, an orderly end, and a timer that keeps them alive while they wait for NATS or Redis. */
import path from 'node:path';
import { release } from '../../schemas/release.js';
import { makeDataFolder } from '../data-folder.js';
import { fileLogger } from '../file-logger.js';
import { keepOutputRotated } from '../log-rotation.js';
import { Progress } from '../progress.js';
import { endAll, type Ends, type Life, processPorts } from '../process-ports.js';
import { onStopSignal } from '../stop-signals.js';

const stayEveryMs = 60_000;

/** `end` ends what was begun. Repeatable. */
export function newLife(role: string, data: string): { life: Life; end: () => Promise<void> } {
  const dataFolder = path.resolve(data);
  makeDataFolder(dataFolder);
  const ports = processPorts(fileLogger(path.join(dataFolder, `${role}.log`)), new Progress());
  const ends: Ends = [];
  const stay = setInterval(() => {}, stayEveryMs); // While it waits for NATS or Redis, nothing else keeps the process.
  const end = async () => {
    await endAll(ends);
    clearInterval(stay);
  };
  return { life: { ...ports, dataFolder, ends }, end };
}

/** `command` runs until a signal ends it; what it throws is thrown after what was begun has ended. */
export async function livesUntilSignal(
  role: string,
  data: string,
  command: (life: Life) => Promise<void>,
): Promise<void> {
  const { life, end } = newLife(role, data);
  life.logger.info({ version: release.version, format: release.format }, `the ${role} begins`);
  keepOutputRotated([path.join(life.dataFolder, 'dockerd.log')]);
  endOnSignals(role, life.progress, end);
  try {
    await command(life);
  } catch (error) {
    await end();
    throw error;
  }
}

function endOnSignals(role: string, progress: Progress, end: () => Promise<void>): void {
  onStopSignal(async (signal) => {
    progress.say(`\n${signal}: the ${role} leaves. (Once more to end at once.)`);
    await end();
    process.exit(0);
  });
}

/** How long it took since the process began. */
export function sinceStart(): string {
  return `${(performance.now() / 1000).toFixed(2)} s`; // performance.now() counts from the process's start.
}
