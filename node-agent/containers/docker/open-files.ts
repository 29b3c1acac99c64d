/**
 * Chooses the limit of open files for pods' containers. Since Docker 29, containers inherit systemd's soft limit of
 * 1,024, which a busy server exhausts. It was about a million before, and a pod's spec has no field for it.
 */
import { readFile } from 'node:fs/promises';
import type { Ulimit } from '../../../schemas/stacks/container-options.js';

const INHERITED_SOFT_LIMIT = 1_024;
/** Docker's former default. Some programs allocate memory for each file that they may open. */
const SOFT_LIMIT_MAX = 1_048_576;

/** `limits` is the text of /proc/PID/limits. Returns undefined for any soft limit that somebody has chosen. */
export function raiseOpenFiles(limits: string): Ulimit | undefined {
  const [, soft, hard = 0] = /^Max open files +(\d+) +(\d+)/m.exec(limits)?.map(Number) ?? [];
  return soft === INHERITED_SOFT_LIMIT && hard > soft ? { soft: Math.min(hard, SOFT_LIMIT_MAX), hard } : undefined;
}

/**
 * The engine does not report its defaults, but a sandbox's process has them. Returns undefined if they should stay, or
 * if the engine's processes are not visible.
 */
export async function openFilesFor(sandboxPid: number): Promise<Ulimit | undefined> {
  const read = (name: string) => readFile(`/proc/${sandboxPid}/${name}`, 'utf8').catch(() => '');
  const limit = raiseOpenFiles(await read('limits'));
  // runc may still be about to execute the sandbox's program.
  return limit && /^(\/pause\0|[^\0]*\0init\0)$/.test(await read('cmdline')) ? limit : undefined;
}
