/**
 * The lifecycle that hosts, gateways and agents share: a log file, graceful shutdown, and a timer that keeps the
 * process alive while it waits for NATS or Redis.
 */
import path from 'node:path';
import { release } from '../../schemas/release.js';
import { createDataDirectory } from '../node/data-directory.js';
import { fileLogger } from '../process/file-logger.js';
import { keepOutputRotated } from '../process/log-rotation.js';
import { Progress } from '../process/progress.js';
import { runCleanups, type Cleanups, type ProcessContext, processPorts } from '../process/process-ports.js';
import { onStopSignal } from '../process/stop-signals.js';

const keepAliveMs = 60_000;

/** The returned function stops everything that was started. It is idempotent. */
export function createProcessContext(role: string, data: string): { life: ProcessContext; end: () => Promise<void> } {
  const dataFolder = path.resolve(data);
  createDataDirectory(dataFolder);
  const ports = processPorts(fileLogger(path.join(dataFolder, `${role}.log`)), new Progress());
  const cleanups: Cleanups = [];
  const keepAlive = setInterval(() => {}, keepAliveMs); // Nothing else holds the event loop open while waiting.
  const end = async () => {
    await runCleanups(cleanups);
    clearInterval(keepAlive);
  };
  return { life: { ...ports, dataFolder, cleanups }, end };
}

/** Runs `command` and keeps running until a signal arrives. If `command` throws, shuts down first and then rethrows. */
export async function runUntilSignal(
  role: string,
  data: string,
  command: (context: ProcessContext) => Promise<void>,
): Promise<void> {
  const { life, end } = createProcessContext(role, data);
  life.logger.info({ version: release.version, format: release.format }, `starting ${role}`);
  keepOutputRotated([path.join(life.dataFolder, 'dockerd.log')]);
  stopOnSignals(role, life.progress, end);
  try {
    await command(life);
  } catch (error) {
    await end();
    throw error;
  }
}

function stopOnSignals(role: string, progress: Progress, end: () => Promise<void>): void {
  onStopSignal(async (signal) => {
    progress.say(`\n${signal}: stopping the ${role}. (Send it again to exit immediately.)`);
    await end();
    process.exit(0);
  });
}

/** Formats the time since the process started. */
export function sinceStart(): string {
  return `${(performance.now() / 1000).toFixed(2)} s`;
}
