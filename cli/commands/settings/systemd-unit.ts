/** Restarts a cluster of `troupe up` through systemd, which would otherwise start a second process. */
import { existsSync } from 'node:fs';
import { ignoreTimeout, Pending, waitFor } from '../../../client/wait-for.js';
import { tryReadText } from '../../../runtime/process/try-read.js';
import { runProgram } from '../../../runtime/programs/run-program.js';
import type { Progress } from '../../../server/process/progress.js';
import { runningCluster } from '../../../server/process/run-file.js';

export interface Unit {
  readonly name: string;
  /** `--user` for a unit of a user's own service manager. */
  readonly scope: readonly string[];
}

/** As for a fleet's machine, which may be a single-board computer. */
const READY = { deadlineMs: 300_000, intervalMs: 200 };

/** Parses /proc/PID/cgroup, and returns the service that contains the process. */
export function parseUnit(cgroups: string): Unit | undefined {
  const line = cgroups.split('\n').find((one) => /^\d+:(name=systemd)?:/.test(one) && one.endsWith('.service'));
  if (line === undefined) return undefined;
  return { name: line.slice(line.lastIndexOf('/') + 1), scope: line.includes('/user@') ? ['--user'] : [] };
}

/** A cluster that some other service has started, such as a CI runner, is not that service's main process. */
export async function findUnit(pid: number): Promise<Unit | undefined> {
  const unit = parseUnit(tryReadText(`/proc/${pid}/cgroup`));
  return unit && (await queryMainPid(unit).catch(() => undefined)) === pid ? unit : undefined;
}

const queryMainPid = async ({ name, scope }: Unit): Promise<number> =>
  Number(await runProgram('systemctl', [...scope, 'show', '--property=MainPID', '--value', '--', name]));

/** Resolves when the new process is ready. Rejects as soon as it exits. */
export function restartUnit(unit: Unit, data: string, progress: Progress): Promise<void> {
  return progress.step(`Restarting ${unit.name}`, async () => {
    await runProgram('systemctl', [...unit.scope, 'restart', '--', unit.name]);
    const pid = await queryMainPid(unit);
    const isReady = (): boolean => runningCluster(data)?.pid === pid;
    await waitFor(READY, () => isReady() || !existsSync(`/proc/${pid}`) || new Pending()).catch(ignoreTimeout);
    if (!isReady())
      throw new Error(
        `${unit.name} did not become ready: see \`${['journalctl', ...unit.scope, '-u', unit.name].join(' ')}\``,
      );
  });
}
