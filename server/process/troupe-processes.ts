/** Lists the processes that look like Troupe's. Any user and any container can give a process such arguments. */
import path from 'node:path';
import { tryReadDirectory, tryReadText } from '../../runtime/process/try-read.js';
import { ownerOfLocalProcess } from './process-owner.js';

export interface TroupeProcess {
  readonly pid: number;
  /** Its directory in /proc. */
  readonly entry: string;
  readonly uid: number;
  /** Its arguments after the script's name. */
  readonly words: readonly string[];
}

/** Leaves out the processes of containers. Returns undefined on a system without /proc, such as macOS. */
export function troupeProcesses(processes: string): TroupeProcess[] | undefined {
  const pids = tryReadDirectory(processes).filter((name) => /^\d+$/.test(name));
  if (pids.length === 0) return undefined;
  return pids.flatMap((pid) => {
    const entry = path.join(processes, pid);
    const words = argumentsOf(tryReadText(path.join(entry, 'cmdline')).split('\0').slice(0, -1));
    if (words === undefined) return [];
    const uid = ownerOfLocalProcess(entry);
    return uid === undefined ? [] : [{ pid: Number(pid), entry, uid, words }];
  });
}

/** Returns the arguments after Troupe's script, or undefined if the command line has none. */
function argumentsOf(line: readonly string[]): readonly string[] | undefined {
  const entryIndex = line.findIndex((word) => /(^|\/)(bundle|cli)\/main\.js$/.test(word));
  return entryIndex === -1 ? undefined : line.slice(entryIndex + 1);
}
