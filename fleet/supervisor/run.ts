/**
 * `troupe run`: starts and supervises all of this machine's processes. The systemd unit runs this command. Without
 * systemd, `init` and `join` start it directly. On a worker, it replaces itself with the monitor if it can.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { runsControlPlane } from '../../schemas/fleet/machines.js';
import { createProcessContext, runUntilSignal } from '../../server/cluster/process-lifecycle.js';
import { keepOutputRotated } from '../../server/process/log-rotation.js';
import { OOM_SCORES, setOomScore } from '../../server/process/oom-scores.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import { takeReadinessNotifier } from '../../server/process/readiness.js';
import { runningCluster, removeRunFile, writeRunFile } from '../../server/process/run-file.js';
import { updateMachineUnit } from './machine-unit.js';
import { SettingsFollower } from '../settings/settings-follower.js';
import { clearExclusion } from '../state/exclusion.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { readFirstRuntime } from '../state/first-runtime.js';
import { FleetMachine } from './fleet-machine.js';
import { execSelectedVersion, InstalledVersions } from '../versions/installed-versions.js';
import { ProcessLauncher } from './launcher.js';
import { missingMount, readInstallManifest } from '../state/install-manifest.js';
import { type AgentExit, mayMonitorAgain, takeAgentExit } from './monitor/agent-exit.js';
import { Supervisor } from './supervisor.js';
import { ProcessStatusFile } from '../state/process-status.js';
import { isTrial } from './trial-mode.js';
import { assertHasFleetStore } from '../snapshots/lost-store.js';

export interface RunOptions {
  readonly fleet: string;
  readonly runtime?: string;
}

interface Machine {
  /** The fleet file, as it was given. */
  readonly file: string;
  readonly directory: FleetDirectory;
  readonly data: string;
  /** The directory of this process. */
  readonly own: string;
  readonly runtime: string | undefined;
}

export async function run({ fleet: file, runtime: given }: RunOptions): Promise<void> {
  const exit = takeAgentExit(process.env);
  const directory = new FleetDirectory(file);
  const fleet = directory.read();
  const { data } = fleet;
  const machine = {
    file,
    directory,
    data,
    own: path.join(data, 'machine'),
    runtime: given ?? readFirstRuntime(directory),
  };
  if (!exit) prepareFirstStart(machine);
  const isMonitored = !runsControlPlane(fleet) && !isTrial() && process.getuid?.() === 0;
  if (isMonitored) await tryMonitor(machine, exit);
  await runUntilSignal('machine', machine.own, async (context) => {
    if (!isTrial()) context.cleanups.push(() => removeRunFile(machine.own));
    if (!isMonitored) claimMachine(machine);
    await supervise(machine, context);
    if (!isMonitored) await finishStart(machine, context);
  });
}

/** May replace this process with the selected version. */
function prepareFirstStart({ directory, data, own }: Machine): void {
  const mount = missingMount(readInstallManifest(directory.directory), data);
  // Otherwise the cluster would start with an empty store on the wrong disk.
  if (mount !== undefined)
    throw new Error(`the data directory ${data} is empty because ${mount} is not mounted: mount it`);
  assertHasFleetStore(directory.read());
  process.umask(0o022);
  mkdirSync(data, { recursive: true });
  chmodSync(data, 0o711); // Each subdirectory is private to its process.
  if (isTrial()) return;
  execSelectedVersion(new InstalledVersions(data));
  const other = runningCluster(own);
  if (other) throw new Error(`Troupe is already running on this machine (process ${other.pid})`);
}

function claimMachine({ file, directory, own, runtime }: Machine): void {
  if (!isTrial()) writeRunFile(own, { url: file, runtime: runtime ?? '' });
  setOomScore(process.pid, OOM_SCORES.supervisor);
  clearExclusion(directory.read());
}

async function finishStart({ file, directory, data }: Machine, { progress }: ProcessContext): Promise<void> {
  const { machine, cluster } = directory.read();
  progress.print(`Started the processes of ${machine} in cluster ${cluster}.`);
  if (isTrial()) return;
  await updateMachineUnit(file, data).catch(({ message }: Error) =>
    progress.print(`troupe: failed to update the systemd unit: ${message}`),
  );
}

/**
 * Resolves only if the supervisor has to run. It handles no signal, because one that arrived just before the monitor
 * started would be lost.
 */
async function tryMonitor(machine: Machine, exit: AgentExit | undefined): Promise<void> {
  const { context, close } = createProcessContext('machine', machine.own);
  try {
    if (!exit) await prepareWorker(machine, context);
    if (exit?.cause === 'exited') context.progress.print(`node exited (${exit.status}); restarting`);
    if (!exit || mayMonitorAgain(exit)) await startMonitor(machine, exit?.failures ?? 0, context);
    context.progress.print('The supervisor runs beside the node agent until the next upgrade or restart of Troupe.');
  } finally {
    await close();
  }
}

/** Resolves only if the monitor cannot run. */
async function startMonitor({ directory, runtime }: Machine, failures: number, context: ProcessContext): Promise<void> {
  try {
    await (await import('./monitor/exec-monitor.js')).execMonitor(directory, runtime, failures);
  } catch (error) {
    context.progress.print(`troupe: failed to start the monitor: ${(error as Error).message}`);
  }
}

/** A restart of the agent skips this, so that it is quick and works on a full disk. */
async function prepareWorker(machine: Machine, context: ProcessContext): Promise<void> {
  claimMachine(machine);
  const apply = async (): Promise<void> => {}; // No process is running yet.
  const onOffer = (): void => {}; // The agent receives the offer again.
  await new SettingsFollower(machine.directory, context, apply, onOffer).start();
  await finishStart(machine, context);
}

async function supervise({ directory, data, runtime }: Machine, context: ProcessContext): Promise<void> {
  const trial = isTrial()
    ? { notifyReady: takeReadinessNotifier(process.env), onCrash: () => process.exit(1) }
    : undefined;
  keepOutputRotated([path.join(data, 'run.log')]);
  const statusFile = new ProcessStatusFile(data);
  const print = (line: string) => {
    statusFile.recordLine(line);
    context.progress.print(line);
  };
  const launcher = new ProcessLauncher(data, print, (name) => {
    statusFile.markReady(name);
    trial?.notifyReady();
  });
  const supervisor = new Supervisor({ launcher, clock: context.clock, print, onCrash: trial?.onCrash });
  if (runsControlPlane(directory.read()) && !trial)
    context.cleanups.push(...(await import('./keep-fleet-keys.js')).keepFleetKeys(directory, context));
  await new FleetMachine(directory, supervisor, runtime, context).start();
}
