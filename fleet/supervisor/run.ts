/**
 * `troupe run`: starts and supervises all of this machine's processes. The systemd unit runs this command. Without
 * systemd, `init` and `join` start it directly.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { runUntilSignal } from '../../server/cluster/process-lifecycle.js';
import { keepOutputRotated } from '../../server/process/log-rotation.js';
import { OOM_SCORES, setOomScore } from '../../server/process/oom-scores.js';
import { takeReadinessNotifier } from '../../server/process/readiness.js';
import { runningCluster, removeRunFile, writeRunFile } from '../../server/process/run-file.js';
import { updateMachineUnit } from './machine-unit.js';
import { clearExclusion } from '../state/exclusion.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { readFirstRuntime } from '../state/first-runtime.js';
import { FleetMachine } from './fleet-machine.js';
import { execSelectedVersion, InstalledVersions } from '../versions/installed-versions.js';
import { ProcessLauncher } from './launcher.js';
import { missingMount, readInstallManifest } from '../state/install-manifest.js';
import { Supervisor } from './supervisor.js';
import { ProcessStatusFile } from '../state/process-status.js';
import { isTrial } from './trial-mode.js';

export interface RunOptions {
  readonly fleet: string;
  readonly runtime?: string;
}

export function run({ fleet, runtime: given }: RunOptions): Promise<void> {
  const directory = new FleetDirectory(fleet);
  const { data, machine, cluster } = directory.read();
  const runtime = given ?? readFirstRuntime(directory);
  const mount = missingMount(readInstallManifest(directory.directory), data);
  // Otherwise the cluster would start with an empty store on the wrong disk.
  if (mount !== undefined)
    throw new Error(`the data directory ${data} is empty because ${mount} is not mounted: mount it`);
  process.umask(0o022);
  mkdirSync(data, { recursive: true });
  chmodSync(data, 0o711); // Each subdirectory is private to its process.
  const own = path.join(data, 'machine');
  if (!isTrial()) {
    execSelectedVersion(new InstalledVersions(data));
    const other = runningCluster(own);
    if (other) throw new Error(`Troupe is already running on this machine (process ${other.pid})`);
  }
  const trial = isTrial()
    ? { notifyReady: takeReadinessNotifier(process.env), onCrash: () => process.exit(1) }
    : undefined;
  return runUntilSignal('machine', own, async (context) => {
    if (!trial) {
      writeRunFile(own, { url: fleet, runtime: runtime ?? '' });
      context.cleanups.push(() => removeRunFile(own));
    }
    setOomScore(process.pid, OOM_SCORES.supervisor);
    clearExclusion(directory.read());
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
    await new FleetMachine(directory, supervisor, runtime, context).start();
    context.progress.print(`Started the processes of ${machine} in cluster ${cluster}.`);
    if (!trial)
      await updateMachineUnit(fleet, data).catch(({ message }: Error) =>
        context.progress.print(`troupe: failed to update the systemd unit: ${message}`),
      );
  });
}
