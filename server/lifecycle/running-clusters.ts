/**
 * Finds the clusters running on this machine by scanning processes, so that no registry has to be maintained. Only
 * clusters whose data directory the user can read are found.
 */
import { openSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import { type RunFile, visibleCluster } from '../process/run-file.js';
import { tryReadDirectory } from '../../runtime/process/try-read.js';

export interface RunningCluster {
  readonly directory: string;
  readonly run: RunFile;
  readonly since: Date;
}

const defaultDataDirectory = './.troupe';
const dataFlags = ['--data', '--data-dir'];

/** Sorted by data directory. On systems without /proc, such as macOS, only the `likely` directories are examined. */
export function runningClusters(processes = '/proc', likely: readonly string[] = []): RunningCluster[] {
  const pids = pidsIn(processes);
  const directories = new Set(
    pids.length === 0 ? likely : pids.flatMap((pid) => dataDirectoriesOf(path.join(processes, pid))),
  );
  return [...directories].toSorted().flatMap((directory) => {
    const run = visibleCluster(directory);
    return run ? [{ directory, run, since: statSync(path.join(directory, 'run.json')).mtime }] : [];
  });
}

/** Lists Troupe's processes: the /proc entry of each, and its arguments after the script name. */
export function troupeProcesses(processes: string): { entry: string; words: readonly string[] }[] {
  return pidsIn(processes).flatMap((pid) => {
    const entry = path.join(processes, pid);
    try {
      const words = argumentsOf(readFileSync(path.join(entry, 'cmdline'), 'utf8').split('\0').slice(0, -1));
      return words ? [{ entry, words }] : [];
    } catch {
      return []; // It has just exited.
    }
  });
}

function argumentsOf(line: readonly string[]): readonly string[] | undefined {
  const entryIndex = line.findIndex((word) => /(^|\/)(bundle|cli)\/main\.js$/.test(word));
  return entryIndex === -1 ? undefined : line.slice(entryIndex + 1);
}

function pidsIn(processes: string): string[] {
  return tryReadDirectory(processes).filter((name) => /^\d+$/.test(name));
}

/**
 * Returns the data directory of a `troupe up` process, or nothing if the process is something else, has exited or
 * belongs to another user.
 */
function dataDirectoriesOf(entry: string): string[] {
  try {
    const line = readFileSync(path.join(entry, 'cmdline'), 'utf8').split('\0').slice(0, -1);
    const data = parseDataFlag(line);
    if (data === undefined) return [];
    const has = (flag: string) => line.some((word) => word.split('=')[0] === flag);
    if (has('--config') && !dataFlags.some(has)) return openDataDirectories(entry);
    return [path.resolve(readlinkSync(path.join(entry, 'cwd')), data)];
  } catch {
    return [];
  }
}

/**
 * Keeps the data directory open until this process exits, so that it is found when only a configuration file names it.
 * That file is not a reliable source, because it may have been edited or removed since the start.
 */
export function holdDataDirectoryOpen(directory: string): void {
  openSync(directory, 'r');
}

function openDataDirectories(entry: string): string[] {
  const files = readdirSync(path.join(entry, 'fd')).flatMap((descriptor) => {
    try {
      const file = readlinkSync(path.join(entry, 'fd', descriptor));
      return path.isAbsolute(file) ? [file] : [];
    } catch {
      return []; // It has just been closed.
    }
  });
  const pid = Number(path.basename(entry));
  return files.filter((file) => visibleCluster(file)?.pid === pid);
}

/** Returns the data directory of a `troupe up` command line, or undefined for any other command. */
export function parseDataFlag(line: readonly string[]): string | undefined {
  const words = argumentsOf(line);
  const [command = 'up', ...rest] = words ?? [];
  if (!words || (command !== 'up' && !command.startsWith('-'))) return undefined;
  const args = [command, ...rest];
  const at = args.findLastIndex((word) => dataFlags.includes(word.split('=')[0]!));
  if (at === -1) return defaultDataDirectory;
  return args[at]!.split(/=(.*)/s)[1] ?? args[at + 1];
}
