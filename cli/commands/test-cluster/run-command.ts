/** Runs the user's command as if nothing stood between it and the caller: same streams, signals and exit status. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { stderr } from '../../../server/process/terminal.js';

/** An exit code, or the signal that killed a process. */
export type ExitStatus = number | NodeJS.Signals;

const FORWARDED: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'];
/** Other signals could make this process dump core, or are handled by Node.js. */
const RAISED: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'];
const STOPPING: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'];
const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'command not found',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
};

export interface CommandObserver {
  /** Receives the process ID, and undefined after the exit. */
  readonly onPid: (pid: number | undefined) => void;
  readonly onStopSignal: () => void;
}

/**
 * Resolves with 127 or 126 if the command cannot be found or run, as a shell does. Signals stay caught afterwards, so
 * that they do not interrupt the cleanup.
 */
export async function runCommand(
  [program = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  { onPid, onStopSignal }: CommandObserver,
): Promise<ExitStatus> {
  let child: ChildProcess | undefined;
  // The terminal sends Ctrl-C to the command too, and a second one makes test runners skip their cleanup.
  const forward = (signal: NodeJS.Signals) => (signal === 'SIGINT' && isInForeground()) || child?.kill(signal);
  for (const signal of FORWARDED) process.on(signal, () => forward(signal));
  for (const signal of STOPPING) process.on(signal, onStopSignal);
  try {
    child = spawn(program, args, { env, stdio: 'inherit' });
    onPid(child.pid);
    await once(child, 'spawn');
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    stderr.message(`troupe: failed to run ${JSON.stringify(program)}: ${CAUSES[code] ?? message}`);
    return code === 'ENOENT' ? 127 : 126;
  }
  child.on('error', () => {}); // A signal could not be sent.
  const status = await new Promise<ExitStatus>((resolve) =>
    child.once('exit', (code, signal) => resolve(signal ?? code ?? 1)),
  );
  onPid(undefined);
  return status;
}

/** Whether this process's group is the one that receives the signals of its terminal. */
function isInForeground(): boolean {
  if (process.platform === 'linux') {
    const stat = readFileSync('/proc/self/stat', 'utf8');
    const [, , group, , , foreground] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return group === foreground;
  }
  const { stdout } = spawnSync('/bin/ps', ['-o', 'stat=', '-p', String(process.pid)], { encoding: 'utf8' });
  return stdout?.includes('+') ?? false;
}

export function exitAs(status: ExitStatus): never {
  if (typeof status === 'number') process.exit(status);
  if (RAISED.includes(status)) process.removeAllListeners(status).kill(process.pid, status);
  // The first process of a container survives its own signal.
  process.exit(128 + constants.signals[status]);
}
