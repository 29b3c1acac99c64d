/** Finds the clusters that run on this machine by their processes, so that nobody has to keep a list of them. Sees those whose folders the user may read: root sees all. */
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import { type RunFile, runningCluster } from '../process/run-file.js';

export interface RunningCluster {
  readonly folder: string;
  readonly run: RunFile;
  readonly since: Date;
}

const defaultFolder = './.troupe';

/** By folder. Empty where there is no /proc. */
export function runningClusters(processes = '/proc'): RunningCluster[] {
  const folders = new Set(pidsIn(processes).flatMap((pid) => foldersOf(path.join(processes, pid))));
  return [...folders].toSorted().flatMap((folder) => {
    const run = runningCluster(folder);
    return run ? [{ folder, run, since: statSync(path.join(folder, 'run.json')).mtime }] : [];
  });
}

/** The processes of Troupe: the directory of each in /proc, and the words of its command line after the program. */
export function troupeProcesses(processes: string): { entry: string; words: readonly string[] }[] {
  return pidsIn(processes).flatMap((pid) => {
    const entry = path.join(processes, pid);
    try {
      const words = wordsOf(readFileSync(path.join(entry, 'cmdline'), 'utf8').split('\0').slice(0, -1));
      return words ? [{ entry, words }] : [];
    } catch {
      return []; // It has just exited.
    }
  });
}

function wordsOf(line: readonly string[]): readonly string[] | undefined {
  const program = line.findIndex((word) => /(^|\/)(bundle|cli)\/main\.js$/.test(word));
  return program === -1 ? undefined : line.slice(program + 1);
}

function pidsIn(processes: string): string[] {
  try {
    return readdirSync(processes).filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

/** None for a process that isn't ours, has just ended, or is somebody else's. */
function foldersOf(entry: string): string[] {
  try {
    const data = dataOf(readFileSync(path.join(entry, 'cmdline'), 'utf8').split('\0').slice(0, -1));
    return data === undefined ? [] : [path.resolve(readlinkSync(path.join(entry, 'cwd')), data)];
  } catch {
    return [];
  }
}

/** The data folder that `troupe up` was given; undefined for any other command line. */
export function dataOf(line: readonly string[]): string | undefined {
  const words = wordsOf(line);
  const [command = 'up', ...rest] = words ?? [];
  if (!words || (command !== 'up' && !command.startsWith('-'))) return undefined;
  const args = [command, ...rest];
  const at = args.findLastIndex((word) => word === '--data' || word.startsWith('--data='));
  if (at === -1) return defaultFolder;
  return args[at] === '--data' ? args[at + 1] : args[at]?.slice('--data='.length);
}
