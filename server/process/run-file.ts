/**
 * `run.json` in the data directory identifies the running process, so that a second `troupe up` can attach to it and
 * `troupe down` can stop it.
 */
import { hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { completeRunFile, type StoredRunFile } from '../../migrations/readers/server/process/stored-run-file.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { runProgramSync } from '../../runtime/programs/run-program.js';
import { tryReadJson } from '../../runtime/process/try-read.js';
import { assertReadable } from './assert-readable.js';
import { isOtherDirectory } from './other-directory.js';

export interface RunFile {
  readonly pid: number;
  /** The process's start time from the kernel, to detect a reused PID. */
  readonly startTicks: string;
  readonly url: string;
  /** The dashboard on the loopback address, if it is served. */
  readonly dashboardUrl?: string | undefined;
  readonly runtime: string;
  /** The effective flags by name. Absent if they are unknown. */
  readonly flags?: Readonly<Record<string, string>>;
  /** A hash of the running build. */
  readonly build: string;
  /** Where the process wrote this file. */
  readonly directory: string;
}

export const runFileIn = (dataDirectory: string): string => path.join(dataDirectory, 'run.json');

/** The bundle's entry file names every chunk by its content hash, so hashing it covers the whole build. */
const ownBuild = (): string => hash('sha1', readFileSync(process.argv[1]!));

/** False if the process was started before an upgrade. */
export const isOwnBuild = ({ build }: RunFile): boolean => build === ownBuild();

export function writeRunFile(
  dataDirectory: string,
  run: Omit<RunFile, 'pid' | 'startTicks' | 'build' | 'directory'>,
): void {
  const own = { pid: process.pid, startTicks: startTicksOf(process.pid) ?? '', build: ownBuild() };
  const whole: RunFile = { ...own, ...run, directory: path.resolve(dataDirectory) };
  writeFileAtomicSync(runFileIn(dataDirectory), `${JSON.stringify(whole)}\n`, 0o600); // A URL may contain a password.
}

/** Keeps the file of another running process, which has started since this one's directory was deleted. */
export function removeRunFile(dataDirectory: string): void {
  const run = runningCluster(dataDirectory);
  if (run && run.pid !== process.pid) return;
  rmSync(runFileIn(dataDirectory), { force: true });
}

/** Returns the run file of a data directory if its process is still alive. Throws if this user may not read it. */
export function runningCluster(dataDirectory: string): RunFile | undefined {
  assertReadable(runFileIn(dataDirectory));
  return visibleCluster(dataDirectory);
}

/** Like `runningCluster`, but never throws. Undefined therefore does not mean that the cluster is stopped. */
export function visibleCluster(dataDirectory: string): RunFile | undefined {
  const stored = tryReadJson<StoredRunFile>(runFileIn(dataDirectory));
  if (stored === undefined) return undefined;
  const run = completeRunFile(stored, dataDirectory, startTicksOf);
  return !isCopied(run, dataDirectory) && isRunning(run) ? run : undefined;
}

/** False if the process has exited, even if another one has its PID now. */
export function isRunning(run: RunFile): boolean {
  const started = startTicksOf(run.pid);
  return started !== undefined && started === run.startTicks;
}

/** The process of a copied file runs the original directory. */
function isCopied({ directory, pid }: RunFile, dataDirectory: string): boolean {
  if (!isOtherDirectory(directory, dataDirectory)) return false;
  return tryReadJson<RunFile>(runFileIn(directory))?.pid === pid;
}

/** Reads field 22 of /proc/PID/stat. Without /proc, returns the start time that ps(1) reports. */
function startTicksOf(pid: number): string | undefined {
  try {
    // That of the main thread, because QEMU makes up the contents of /proc/PID/stat for the process that it emulates.
    const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // A zombie has exited and holds no resources.
    return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
  } catch {
    if (process.platform === 'linux') return undefined;
    const options = { env: { LC_ALL: 'C', TZ: 'UTC', PATH: '/bin:/usr/bin' } };
    const { status, stdout } = runProgramSync('ps', ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)], options);
    return status === 0 ? /^\s*[^Z\s]\S*\s+(.*\S)/.exec(stdout)?.[1] : undefined;
  }
}
