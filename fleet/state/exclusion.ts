/** Records for `troupe status` that the cluster has moved on without this control-plane node. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';

const fileOf = ({ data }: Fleet): string => path.join(data, 'machine', 'excluded-by');

/** What to do on a control-plane node that the cluster no longer lists. */
export const describeReturn = (): string =>
  `\`${commandLine('join', ['TOKEN'])}\` here with a new token from \`${commandLine('machines', ['token'])}\`, which keeps this machine's volumes`;

export const describeExclusion = (peer: string): string =>
  `${peer} reports that this node is no longer part of the cluster, so it runs no processes: run ${describeReturn()}`;

/** Never throws. */
export function recordExclusion(fleet: Fleet, peer: string): void {
  try {
    writeFileAtomicSync(fileOf(fleet), peer, 0o600);
  } catch {
    // A full disk must not keep the processes from stopping.
  }
}

/** The supervisor asks its peers again at each start. */
export const clearExclusion = (fleet: Fleet): void => rmSync(fileOf(fleet), { force: true });

/** One line with the cause and the fix. Undefined for a member. Needs root. */
export const readExclusion = (fleet: Fleet): string | undefined =>
  existsSync(fileOf(fleet)) ? describeExclusion(readFileSync(fileOf(fleet), 'utf8')) : undefined;
