/**
 * The lifecycle that hosts, gateways and agents share: a log file, graceful shutdown, and a timer that keeps the
 * process alive while it waits for NATS or Redis.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { startTextCacheSweeps } from '../../runtime/process/text-cache-sweeps.js';
import { release } from '../../schemas/release.js';
import { createDataDirectory, hideFromGit } from '../node/data-directory.js';
import { fileLogger } from '../process/file-logger.js';
import { keepOutputRotated } from '../process/log-rotation.js';
import { keepMachineAddress } from '../process/machine-address.js';
import { Progress } from '../process/progress.js';
import { runCleanups, type Cleanups, type ProcessContext, processPorts } from '../process/process-ports.js';
import { onStopSignal } from '../process/stop-signals.js';

const keepAliveMs = 60_000;

/** The returned function stops everything that was started. It is idempotent. */
export function createProcessContext(
  role: string,
  data: string,
): { context: ProcessContext; close: () => Promise<void> } {
  const dataDirectory = path.resolve(data);
  createDataDirectory(dataDirectory);
  hideFromGit(dataDirectory);
  const log = path.join(dataDirectory, `${role}.log`);
  keepMachineAddress(dataDirectory, existsSync(log));
  const ports = processPorts(fileLogger(log), new Progress());
  const cleanups: Cleanups = [startTextCacheSweeps(ports.clock)];
  const keepAlive = setInterval(() => {}, keepAliveMs); // Nothing else holds the event loop open while waiting.
  const close = async () => {
    await runCleanups(cleanups);
    clearInterval(keepAlive);
  };
  return { context: { ...ports, dataDirectory, cleanups }, close };
}

/** Runs `command` and keeps running until a signal arrives. If `command` throws, shuts down first and then rethrows. */
export async function runUntilSignal(
  role: string,
  data: string,
  command: (context: ProcessContext) => Promise<void>,
): Promise<void> {
  const { context: life, close } = createProcessContext(role, data);
  life.logger.info({ version: release.version, format: release.format }, `starting ${role}`);
  keepOutputRotated([path.join(life.dataDirectory, 'dockerd.log')]);
  stopOnSignals(role, life.progress, close);
  try {
    await command(life);
  } catch (error) {
    await close();
    throw error;
  }
}

function stopOnSignals(role: string, progress: Progress, end: () => Promise<void>): void {
  onStopSignal(async (signal) => {
    progress.print(`\n${signal}: stopping the ${role}. (Send it again to exit immediately.)`);
    await end();
    process.exit(0);
  });
}

/** Formats the time since the process started. */
export function sinceStart(): string {
  return `${(performance.now() / 1000).toFixed(2)} s`;
}
