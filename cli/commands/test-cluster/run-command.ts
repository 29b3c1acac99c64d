/** Runs the user's command as if nothing stood between it and the caller: same streams, signals and exit status. */
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';

/** An exit code, or the signal that killed a process. */
export type Ending = number | NodeJS.Signals;

const FORWARDED: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'];
/** Other signals could make this process dump core, or are handled by Node.js. */
const RAISED: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'];

/**
 * In a pod, as in many CI systems, the first three would take some clients to the surrounding cluster. cli/troupe.sh
 * sets the others for this process only.
 */
const WITHHELD = /^(KUBERNETES_(SERVICE_HOST|SERVICE_PORT|MASTER)|MALLOC_(TRIM_THRESHOLD_|MMAP_THRESHOLD_|ARENA_MAX))$/;

/**
 * Resolves with 127 or 126 if the command cannot be found or run, as a shell does. `onPid` receives the process ID, and
 * undefined after the exit. Signals stay caught afterwards, so that they do not interrupt the cleanup.
 */
export function runCommand(
  [program = '', ...args]: readonly string[],
  kubeconfig: string,
  onPid: (pid: number | undefined) => void,
): Promise<Ending> {
  const inherited = Object.entries(process.env).filter(([name]) => !WITHHELD.test(name));
  const env = { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfig, USE_EXISTING_CLUSTER: 'true' };
  // The terminal sends Ctrl-C to the command too, and a second one makes test runners skip their cleanup.
  const forward = (signal: NodeJS.Signals) => (signal === 'SIGINT' && isInForeground()) || child.kill(signal);
  for (const signal of FORWARDED) process.on(signal, () => forward(signal));
  const child = spawn(program, args, { env, stdio: 'inherit' });
  onPid(child.pid);
  return new Promise((resolve) => {
    child.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (child.pid !== undefined) return; // A signal could not be sent.
      const cause = code === 'ENOENT' ? 'command not found' : code === 'EACCES' ? 'permission denied' : message;
      process.stderr.write(`troupe: failed to run ${JSON.stringify(program)}: ${cause}\n`);
      resolve(code === 'ENOENT' ? 127 : 126);
    });
    child.once('exit', (code, signal) => {
      onPid(undefined);
      resolve(signal ?? code ?? 1);
    });
  });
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

export function exitAs(ending: Ending): never {
  if (typeof ending === 'number') process.exit(ending);
  if (RAISED.includes(ending)) process.removeAllListeners(ending).kill(process.pid, ending);
  // The first process of a container survives its own signal.
  process.exit(128 + constants.signals[ending]);
}
