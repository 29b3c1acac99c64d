/** Finds the fleets that have a `troupe run` process on this machine. */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { FleetDirectory } from './fleet-directory.js';
import { visibleCluster } from '../../server/process/run-file.js';
import { troupeProcesses } from '../../server/process/troupe-processes.js';
import { findDistrust } from '../../client/trusted-directory.js';

export interface RunningFleet {
  readonly directory: FleetDirectory;
  readonly fleet: Fleet;
  readonly pid: number;
  /** Empty if unknown. */
  readonly runtime: string;
  readonly since: Date;
}

/**
 * `defaultFile` is what `troupe run` reads without `--fleet`. Non-root users can see the process but not its run file.
 * Only root's and this user's processes count, because a fleet file says where commands send credentials.
 */
export function runningFleets(defaultFile: string, processes = '/proc'): RunningFleet[] {
  const found = (troupeProcesses(processes) ?? []).flatMap(({ pid, entry, uid, words: [command, ...args] }) => {
    if (command !== 'run' || (uid !== 0 && uid !== process.geteuid?.())) return [];
    try {
      const valueOf = (flag: string) =>
        args.flatMap((word) => word.split(/(?<=^--[a-z]+)=/)).find((_, i, all) => all[i - 1] === flag);
      const directory = new FleetDirectory(valueOf('--fleet') ?? defaultFile);
      if (findDistrust(path.dirname(directory.file)) !== undefined) return [];
      const fleet = directory.read();
      const own = path.join(fleet.data, 'machine');
      const run = visibleCluster(own);
      if (process.getuid?.() === 0 && run?.pid !== pid) return [];
      const since = statSync(run ? path.join(own, 'run.json') : entry).mtime;
      const runtime = run?.runtime || visibleCluster(path.join(fleet.data, 'node'))?.runtime || valueOf('--runtime');
      return [{ directory, fleet, pid, runtime: runtime ?? '', since }];
    } catch {
      return []; // The process has exited, or it runs in a container with its own file system.
    }
  });
  return found.toSorted((a, b) => a.fleet.data.localeCompare(b.fleet.data));
}
