/** What belongs to a cluster in its data folder. Others may keep theirs inside, by default a node in ./.troupe/node, and live on. */
import { accessSync, constants, existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { logsFolder, pulledImagesFile } from '../../node-agent/housekeeping/care-files.js';
import { dnsFiles } from '../../node-agent/dns/dns-files.js';
import { claimedVolumes, imageVolumes, ownersOf } from '../../node-agent/volumes/volume-folders.js';
import { makeFolder } from '../../runtime/process/make-folder.js';
import { shownPath } from '../process/command-line.js';
import { machineFiles } from './kept-machine.js';
import { edgeFile, edgeFolder } from './machine-edge.js';
import { networkFile, policyCheckpointFile } from './machine-network.js';

/** What only a folder of ours has, and the last that is deleted, so that a deletion that stopped halfway can be repeated. */
const marks = ['run.json', 'admin.kubeconfig', 'cluster-id'];
const ofAgent = ['pods', claimedVolumes, imageVolumes, 'agent.json', pulledImagesFile, logsFolder, ...dnsFiles];
const parts = [...marks, ...machineFiles, networkFile, policyCheckpointFile, edgeFile, edgeFolder, 'store', ...ofAgent];

export const isOwn = (name: string): boolean => parts.includes(name) || /\.(log|new|next)$/.test(name);

/** Its owner's alone. One that is there stays as it is, and the answer is false. Throws one line that names it where it can't be made. */
export function makeDataFolder(folder: string): boolean {
  try {
    if (makeFolder(folder, 0o700)) return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFile = code === 'EEXIST' || code === 'ENOTDIR';
    const why = isFile ? 'it is a file, or lies below one' : `${message}. Choose another with --data`;
    throw new Error(`${shownPath(folder)} can't be the data folder: ${why}`);
  }
  refuseForeign(folder);
  return false;
}

/** Throws one line where the folder is somebody else's, such as root's after a start with sudo. */
export function refuseForeign(folder: string): void {
  try {
    accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch {
    throw new Error(
      `this user may not write to ${shownPath(folder)}: be its owner, or name another folder with --data`,
    );
  }
}

export function isClusterFolder(folder: string): boolean {
  return readdirSync(folder).some((name) => marks.includes(name));
}

/** As `namespace/name`: those that have folders on this machine as their volumes. */
export function claimsWithVolumes(folder: string): readonly string[] {
  const volumes = path.join(folder, claimedVolumes);
  return existsSync(volumes) ? ownersOf(readdirSync(volumes)) : [];
}

/** Of these names those that are ours. */
export function deletionOrder(names: readonly string[]): readonly string[] {
  return names.filter(isOwn).sort((a, b) => marks.indexOf(a) - marks.indexOf(b));
}
