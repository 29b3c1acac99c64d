/** Starts processes as dedicated unprivileged users. The processes exit with this one, however it terminates. */
import { once } from 'node:events';
import {
  chownSync,
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { type FileOwner, writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { runProgram } from '../../runtime/programs/run-program.js';
import { type Child, startProgram } from '../../runtime/programs/start-program.js';
import { BUS_URLS_FILE } from '../../server/process/machine-directories.js';
import { setOomScore } from '../../server/process/oom-scores.js';
import { serverEnvironment } from '../../server/process/server-environment.js';
import { isReadyNotification, READY_FD_VARIABLE } from '../../server/process/readiness.js';
import { holdConnections, releaseConnections } from '../failover/hold-connections.js';
import type { Launcher, ProcessSpec, RunningProcess } from './supervisor.js';
import { STARTING } from '../state/process-status.js';

const reloadDeadlineMs = 10_000;

export class ProcessLauncher implements Launcher {
  constructor(
    /** Each process has a subdirectory of this directory, named after it. */
    private readonly directory: string,
    private readonly log: (line: string) => void,
    private readonly onReady: (name: string) => void,
  ) {}

  writeFiles(spec: ProcessSpec): void {
    writeProcessFiles(this.directory, spec);
  }

  start(spec: ProcessSpec): RunningProcess {
    this.log(`${spec.name}: ${STARTING}`);
    try {
      this.writeFiles(spec);
    } catch (error) {
      // A full disk must not stop the other processes. The supervisor retries this one.
      return { exited: Promise.resolve((error as Error).message), kill: () => {}, reload: async () => {} };
    }
    const child = startProgram(spec.command, [...spec.args, ...(spec.followed?.args ?? [])], {
      ...(process.getuid?.() === 0 && { parentDeathSignal: 'SIGTERM', privileges: privilegesOf(spec) }),
      cwd: path.join(this.directory, spec.name),
      detached: true, // Ctrl-C must reach only this process, which stops the others in order.
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      env: serverEnvironment({ ...spec.environment, [READY_FD_VARIABLE]: '3' }),
    });
    if (spec.oomScore !== undefined) setOomScore(child.pid, spec.oomScore);
    for (const stream of [child.stdout, child.stderr])
      createInterface(stream).on('line', (line) => this.log(`${spec.name}: ${line}`));
    createInterface(child.stdio[3] as Readable).on('line', (line) => {
      if (isReadyNotification(line)) this.onReady(spec.name);
    });
    return {
      pid: child.pid,
      exited: waitForExit(child),
      kill: (signal) => void child.kill(signal),
      reload: (changed) => reload(child, changed),
      prepareStop: spec.virtualIp && (() => this.#holdConnections(spec.name, spec.virtualIp!)),
    };
  }

  async #holdConnections(name: string, { address, port }: NonNullable<ProcessSpec['virtualIp']>) {
    const warn = (error: Error) => this.log(`failed to hold new connections while the ${name} stops: ${error.message}`);
    await holdConnections(address, port).catch(warn);
    return () => releaseConnections().catch(() => {}); // The hold also expires.
  }
}

/** Writes the files into the process's subdirectory of `directory`. Idempotent. */
export function writeProcessFiles(directory: string, { name, user, files: fixed, followed }: ProcessSpec): void {
  const files = { ...fixed, ...followed?.files };
  const own = path.join(directory, name);
  mkdirSync(own, { recursive: true, mode: 0o700 });
  const owner = user === undefined ? undefined : lookupUser(user);
  // The file of a setting that was removed may hold a key, and outdated URLs would override the flag.
  for (const file of readdirSync(own))
    if ((file.startsWith('setting-') || file === BUS_URLS_FILE) && !(file in files))
      rmSync(path.join(own, file), { force: true });
  // A running process may read them at any time. This follows no symlink that the directory's owner has placed.
  for (const [file, text] of Object.entries(files))
    if (!isWritten(path.join(own, file), text, owner)) writeFileAtomicSync(path.join(own, file), text, 0o600, owner);
  if (owner) chownSync(own, owner.uid, owner.gid);
}

/** Unchanged files are left alone, so that a process can restart on a full disk. */
function isWritten(file: string, text: string, owner: FileOwner | undefined): boolean {
  let fd: number | undefined;
  try {
    fd = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const { size, uid } = fstatSync(fd);
    return size === Buffer.byteLength(text) && uid === (owner?.uid ?? uid) && readFileSync(fd, 'utf8') === text;
  } catch {
    return false;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function privilegesOf({ user }: ProcessSpec): readonly string[] {
  const fewer = ['--clear-groups', '--no-new-privs', '--inh-caps=-all', '--bounding-set=-all'];
  return user === undefined ? [] : ['--reuid', user, '--regid', user, ...fewer];
}

async function waitForExit(child: Child): Promise<string> {
  try {
    const [code, signal] = await once(child, 'exit');
    return signal === null ? `code ${code}` : String(signal);
  } catch (error) {
    return (error as Error).message;
  }
}

async function reload(child: Child, { reload: method }: ProcessSpec): Promise<void> {
  if (method === 'SIGHUP') return void child.kill(method);
  const [command, ...args] = method ?? [];
  if (command !== undefined)
    await runProgram(command, args, { env: serverEnvironment(), deadlineMs: reloadDeadlineMs });
}

/** Throws one line if the user does not exist. */
function lookupUser(name: string): { uid: number; gid: number } {
  const [, , uid, gid] = userLine(name)?.split(':') ?? [];
  if (uid === undefined)
    throw new Error(`user ${name} does not exist: it is created by \`troupe init\` and \`troupe join\``);
  return { uid: Number(uid), gid: Number(gid) };
}

const userLine = (name: string): string | undefined =>
  readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .find((line) => line.startsWith(`${name}:`));
