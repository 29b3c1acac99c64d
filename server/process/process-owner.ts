/** Determines whose process it is. A process chooses its own name and arguments, so those prove nothing. */
import path from 'node:path';
import { tryReadText } from '../../runtime/process/try-read.js';

/**
 * Returns the user of the process whose directory in /proc is `entry`. Returns undefined if it has exited, runs in a
 * container, or is a setuid program, whose arguments another user chose. Any user can read what this needs.
 */
export function ownerOfLocalProcess(entry: string): number | undefined {
  const status = tryReadText(path.join(entry, 'status'));
  // The process has one ID in each PID namespace, from that of /proc down to its own.
  if (valuesOf(status, 'NSpid').length > 1) return undefined;
  const [real, ...others] = valuesOf(status, 'Uid');
  return real !== undefined && others.every((uid) => uid === real) ? Number(real) : undefined;
}

function valuesOf(status: string, field: string): string[] {
  const line = status.split('\n').find((one) => one.startsWith(`${field}:`));
  return line?.trim().split('\t').slice(1) ?? [];
}
