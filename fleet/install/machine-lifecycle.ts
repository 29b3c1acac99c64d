/**
 * Prepares this machine according to its plan, and starts and stops its processes. Shared by init, join and restore.
 */
import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { runsControlPlane, troupeProcesses } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { installPackages } from '../../server/dependencies/install-dependencies.js';
import { runVisibly } from '../../server/process/debian-install.js';
import { presetMachineAddress } from '../../server/process/machine-address.js';
import type { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { machineUnit } from './machine-unit.js';
import { updateInstallManifest } from '../state/install-manifest.js';
import { hasSystemd, type MachinePlan, unitFile } from './machine-plan.js';
import { programsToRecord } from '../state/server-programs.js';
import { clearProcessStatus, readProcessStatus } from '../state/process-status.js';

/** A single-board computer with an SD card, or an emulated machine, needs minutes. */
const readyDeadlineMs = 300_000;
const pollIntervalMs = 200;
const stopDeadlineMs = 90_000;

export interface StartMachineOptions {
  readonly fleet: string;
  readonly data: string;
  /** Empty to use the runtime of the previous start. */
  readonly runtime: string;
  /** The value of `--node-ip`. */
  readonly address?: string | undefined;
  readonly progress: Progress;
}

/** Installs packages and creates users. Call it before writing the machine's own files. */
export async function prepareMachine(
  { manifest, servers }: MachinePlan,
  directory: string,
  progress: Progress,
): Promise<void> {
  // Service users must be able to reach their directories. Secrets are written with explicit modes.
  process.umask(0o022);
  updateInstallManifest(directory, manifest);
  await installPackages(manifest.packages, progress);
  updateInstallManifest(directory, { ...manifest, programs: programsToRecord(servers) });
  for (const user of manifest.users)
    await runVisibly('useradd', ['--system', '--user-group', '--no-create-home', '--shell', '/usr/sbin/nologin', user]);
}

/** Resolves when all processes are ready. On timeout, rejects with their last output and leaves them running. */
export async function startMachine(
  { fleet, data, runtime, address, progress }: StartMachineOptions,
  isControlPlane: boolean,
): Promise<void> {
  const line = [...process.execArgv, process.argv[1]!, 'run', '--fleet', fleet];
  if (runtime !== '') line.push('--runtime', runtime);
  ensureDirectory(data, 0o711);
  if (address !== undefined) presetMachineAddress(data, address);
  if (hasSystemd()) {
    writeFileAtomicSync(unitFile, machineUnit([process.execPath, ...line], data), 0o644);
    await runVisibly('systemctl', ['daemon-reload']);
    await runVisibly('systemctl', ['enable', '--now', path.basename(unitFile)]);
  } else {
    const log = openSync(path.join(data, 'run.log'), 'a', 0o600);
    spawn(process.execPath, line, { detached: true, stdio: ['ignore', log, log] }).unref();
    closeSync(log);
  }
  const processes = isControlPlane ? troupeProcesses(new FleetDirectory(fleet).read()) : ['node'];
  const kubeconfig = isControlPlane ? [new FleetDirectory(fleet).kubeconfig] : [];
  await progress.step(`Starting ${processes.join(', ')}`, () => waitUntilReady(data, processes, kubeconfig));
}

/** Containers keep running. `meanwhile` runs while all processes are stopped. Resolves when they are ready again. */
export async function restartMachine(
  directory: FleetDirectory,
  progress: Progress,
  meanwhile: () => void | Promise<void> = () => {},
  newRuntime?: string,
): Promise<void> {
  const fleet = directory.read();
  const { data } = fleet;
  const runtime = newRuntime ?? runningCluster(path.join(data, 'machine'))?.runtime ?? '';
  if (hasSystemd()) await runVisibly('systemctl', ['stop', path.basename(unitFile)]);
  await stopMachineProcesses(data);
  clearProcessStatus(data);
  await meanwhile();
  await startMachine({ fleet: directory.file, data, runtime, progress }, runsControlPlane(fleet));
}

/** Resolves when all of the machine's processes have exited. */
export async function stopMachineProcesses(data: string): Promise<void> {
  const own = path.join(data, 'machine');
  const running = runningCluster(own);
  if (!running) return;
  process.kill(running.pid, 'SIGTERM');
  for (const endMs = Date.now() + stopDeadlineMs; runningCluster(own); await pause(pollIntervalMs))
    if (Date.now() > endMs)
      throw new Error(`process ${running.pid} did not exit: run \`kill -9 ${running.pid}\` and try again`);
}

/** On timeout, rejects with the last output line of each process that is not ready. */
export async function waitUntilReady(
  data: string,
  processes: readonly string[],
  files: readonly string[] = [],
): Promise<void> {
  for (const endMs = Date.now() + readyDeadlineMs; ; await pause(pollIntervalMs)) {
    const { ready, last } = readProcessStatus(data);
    const pending = processes.filter((name) => !ready.includes(name));
    if (pending.length === 0 && files.every((file) => existsSync(file))) return;
    if (Date.now() < endMs) continue;
    const details = pending.map((name) => `${name}: ${last[name] ?? 'no output'}`).join('; ');
    const log = hasSystemd() ? `journalctl -u ${path.basename(unitFile, '.service')}` : path.join(data, 'run.log');
    throw new Error(
      `processes not ready after ${readyDeadlineMs / 1000} s: ${details}. See ${log} for details, or run \`${commandLine('reset')}\` to start over`,
    );
  }
}
