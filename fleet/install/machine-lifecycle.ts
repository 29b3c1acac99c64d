/**
 * Prepares this machine according to its plan, and starts and stops its processes. Shared by init, join and restore.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Pending, waitFor } from '../../client/wait-for.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { runsControlPlane, troupeProcesses } from '../../schemas/fleet/machines.js';
import { finishInterruptedInstall, installPackages } from '../../server/dependencies/install-dependencies.js';
import { runVisibly } from '../../server/process/debian-install.js';
import { presetMachineAddress } from '../../server/process/machine-address.js';
import type { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { UNIT_NAME, unitFile } from '../supervisor/machine-unit.js';
import { ensureUser } from './service-users.js';
import { type FindExit, startSupervisor } from './start-supervisor.js';
import { readInstallManifest, updateInstallManifest } from '../state/install-manifest.js';
import { hasSystemd, type MachinePlan } from './machine-plan.js';
import { programsToRecord } from '../state/server-programs.js';
import { clearProcessStatus, readProcessStatus } from '../state/process-status.js';

/** A single-board computer with an SD card, or an emulated machine, needs minutes. */
const readyDeadlineMs = 300_000;
/** Processes usually wait for each other for less time. */
const explainAfterMs = 30_000;
const intervalMs = 200;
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
  await finishInterruptedInstall(readInstallManifest(directory)?.packages ?? [], progress);
  updateInstallManifest(directory, manifest);
  await installPackages(manifest.packages, progress);
  updateInstallManifest(directory, { ...manifest, programs: programsToRecord(servers) });
  for (const user of manifest.users) await ensureUser(user);
}

/** Resolves when all processes are ready. On timeout, rejects with their last output and leaves them running. */
export async function startMachine(
  { fleet, data, runtime, address, progress }: StartMachineOptions,
  isControlPlane: boolean,
): Promise<void> {
  ensureDirectory(data, 0o711);
  if (address !== undefined) presetMachineAddress(data, address);
  const findExit = await startSupervisor(data, [
    'run',
    '--fleet',
    fleet,
    ...(runtime === '' ? [] : ['--runtime', runtime]),
  ]);
  const processes = isControlPlane ? troupeProcesses(new FleetDirectory(fleet).read()) : ['node'];
  const kubeconfig = isControlPlane ? [new FleetDirectory(fleet).kubeconfig] : [];
  const explanation = new SystemClock().after(explainAfterMs, () => {
    for (const line of describeUnready(data, processes)) progress.print(`  ${line}`);
  });
  await progress
    .step(`Starting ${processes.join(', ')}`, () => waitUntilReady(data, processes, kubeconfig, findExit))
    .finally(() => explanation.cancel());
}

/** Returns the last output line of each process that is not ready. */
function describeUnready(data: string, processes: readonly string[]): string[] {
  const { ready, last } = readProcessStatus(data);
  return processes.filter((name) => !ready.includes(name)).map((name) => `${name}: ${last[name] ?? 'no output'}`);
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
  await progress.step('Stopping the processes', () => stopMachine(data));
  await meanwhile();
  await startMachine({ fleet: directory.file, data, runtime, progress }, runsControlPlane(fleet));
}

/** Also stops the unit, which would start the processes again. Containers keep running. */
export async function stopMachine(data: string): Promise<void> {
  if (hasSystemd() && existsSync(unitFile)) await runVisibly('systemctl', ['stop', UNIT_NAME]);
  await stopMachineProcesses(data);
  clearProcessStatus(data);
}

/** Resolves when all of the machine's processes have exited. */
export async function stopMachineProcesses(data: string): Promise<void> {
  const own = path.join(data, 'machine');
  const running = runningCluster(own);
  if (!running) return;
  process.kill(running.pid, 'SIGTERM');
  const timeoutMessage = (): string =>
    `process ${running.pid} did not exit: run \`kill -9 ${running.pid}\` and try again`;
  await waitFor({ deadlineMs: stopDeadlineMs, intervalMs, timeoutMessage }, () => runningCluster(own) && new Pending());
}

/** On timeout, rejects with the last output line of each process that is not ready, and at once if the supervisor exits. */
export async function waitUntilReady(
  data: string,
  processes: readonly string[],
  files: readonly string[] = [],
  findExit?: FindExit,
): Promise<void> {
  const log = hasSystemd() ? `journalctl -u ${path.basename(UNIT_NAME, '.service')}` : path.join(data, 'run.log');
  const advice = `See ${log} for details, fix the cause, and repeat the command`;
  const timeoutMessage = (details: string): string =>
    `processes not ready after ${readyDeadlineMs / 1000} s: ${details}. ${advice}`;
  await waitFor({ deadlineMs: readyDeadlineMs, intervalMs, timeoutMessage }, async () => {
    const details = describeUnready(data, processes);
    if (details.length === 0 && files.every((file) => existsSync(file))) return undefined;
    const exit = await findExit?.();
    if (exit !== undefined) throw new Error(`${exit}. ${advice}`);
    return new Pending(details.join('; '));
  });
}
