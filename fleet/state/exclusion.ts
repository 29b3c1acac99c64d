/** Detects that the cluster has moved on without this control-plane node, and records that for `troupe status`. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { eraOf, findExcludingPeer } from '../supervisor/peer-reports.js';

const fileOf = ({ data }: Fleet): string => path.join(data, 'machine', 'excluded-by');

/** Whether the node with the configuration `theirs` shows that this one is no longer a member. Pure. */
export function isFormerMember(own: Fleet, theirs: Fleet): boolean {
  if (!localControlPlaneNode(own)) return false;
  if (findExcludingPeer(own, new Map([[theirs.machine, theirs]])) !== undefined) return true;
  const isNewer = eraOf(theirs) === eraOf(own) && (theirs.revision ?? 0) > (own.revision ?? 0);
  return isNewer && !theirs.controlMachines.some(({ name }) => name === own.machine);
}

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
