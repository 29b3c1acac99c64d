/**
 * Which files in a data directory belong to its cluster. Other processes may keep their own directories inside it, such
 * as a node agent's ./.troupe/node, and those must survive a purge.
 */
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

/**
 * Files that identify a Troupe data directory. They are deleted last, so that an interrupted deletion can be repeated.
 */
const marks = ['run.json', 'admin.kubeconfig', 'cluster-id'];
const ofAgent = ['pods', claimedVolumes, imageVolumes, 'agent.json', pulledImagesFile, logsFolder, ...dnsFiles];
const parts = [...marks, ...machineFiles, networkFile, policyCheckpointFile, edgeFile, edgeFolder, 'store', ...ofAgent];

export const isOwn = (name: string): boolean => parts.includes(name) || /\.(log|new|next)$/.test(name);

/**
 * Creates the directory with mode 0700. Returns false and changes nothing if it already exists. Throws a one-line Error
 * that names it on failure.
 */
export function makeDataFolder(folder: string): boolean {
  try {
    if (makeFolder(folder, 0o700)) return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFile = code === 'EEXIST' || code === 'ENOTDIR';
    const why = isFile
      ? 'the path, or one of its parents, is a file'
      : `${message}. Choose another directory with --data`;
    throw new Error(`failed to create data directory ${shownPath(folder)}: ${why}`);
  }
  refuseForeign(folder);
  return false;
}

/** Throws if the current user cannot use the directory, for example because it was created with sudo. */
export function refuseForeign(folder: string): void {
  try {
    accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch {
    throw new Error(
      `no write permission for data directory ${shownPath(folder)}: run as its owner, or choose another directory with --data`,
    );
  }
}

export function isClusterFolder(folder: string): boolean {
  return readdirSync(folder).some((name) => marks.includes(name));
}

/** Returns `namespace/name` of each PersistentVolumeClaim whose volume is a directory on this machine. */
export function claimsWithVolumes(folder: string): readonly string[] {
  const volumes = path.join(folder, claimedVolumes);
  return existsSync(volumes) ? ownersOf(readdirSync(volumes)) : [];
}

/** Returns the names that belong to the cluster, with the marker files last. */
export function deletionOrder(names: readonly string[]): readonly string[] {
  return names.filter(isOwn).sort((a, b) => marks.indexOf(a) - marks.indexOf(b));
}
