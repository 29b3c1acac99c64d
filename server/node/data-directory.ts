/**
 * Which files in a data directory belong to its cluster. Other processes may keep their own directories inside it, such
 * as a node agent's ./.troupe/node, and those must survive a purge.
 */
import { accessSync, constants, existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { isTrustedUser } from '../../client/trusted-directory.js';
import {
  historyDirectory,
  logArchiveDirectory,
  logsDirectory,
  pulledImagesFile,
  sinkCursorsFile,
} from '../../node-agent/housekeeping/housekeeping-files.js';
import { dnsFiles } from '../../node-agent/dns/dns-files.js';
import { firewallFile } from '../../node-agent/network/firewall/firewall-file.js';
import { plainPeersFile, wireguardKeyFile } from '../../node-agent/network/machines/encryption-files.js';
import { heldPodsFiles } from '../../node-agent/node/held-pods-file.js';
import { DELETED, withPrefix } from '../../node-agent/volumes/directory-names.js';
import { HOLDS_FILE } from '../../node-agent/volumes/held-host-paths.js';
import { claimedVolumes, imageVolumes, ownersOf } from '../../node-agent/volumes/volume-directories.js';
import { tryReadJson } from '../../runtime/process/try-read.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { assertReadable } from '../process/assert-readable.js';
import { displayPath } from '../process/command-line.js';
import { distributedDirectory } from '../distributed/layout.js';
import { containerRecordFile } from './container/container-record.js';
import { machineAddressFile } from '../process/machine-address.js';
import { cacheDirectory, nodeKeyFile } from './machine-caches.js';
import { siteFiles } from './machine-site.js';
import { machineFiles } from './persisted-machine.js';
import { ingressProxyFile, ingressProxyDirectory } from './machine-ingress-proxy.js';
import { dataPathFile } from './data-path-file.js';
import { networkFile, policyCheckpointFile } from './machine-network.js';
import { containerdDirectory, criDirectory } from './runtimes/runtime-directories.js';
import { ignoreInGit } from './git-ignore.js';
import { unclaimedVolumes } from '../../node-agent/volumes/unclaimed-names.js';
import { describeUnclaimedData } from './unclaimed-data.js';
import { incidentsDirectory } from '../watchdog/incident-file.js';
import {
  BACKUP_STATE_DIRECTORY,
  dashboardLoginsDirectory,
  LAST_START_FILE,
  SNAPSHOTS_DIRECTORY,
  STORE_KEY_FILE,
} from '../process/machine-directories.js';

/**
 * Files that identify a Troupe data directory. They are deleted last, so that an interrupted deletion can be repeated.
 */
const markerFiles = ['run.json', 'admin.kubeconfig', 'cluster-id'];
const ofAgent = [
  'pods',
  claimedVolumes,
  unclaimedVolumes,
  imageVolumes,
  'agent.json',
  ...heldPodsFiles,
  HOLDS_FILE,
  'resource-claims.json',
  pulledImagesFile,
  logsDirectory,
  ...dnsFiles,
];
export const clusterFiles = [
  ...markerFiles,
  ...machineFiles,
  ...siteFiles,
  'standing',
  sinkCursorsFile,
  containerRecordFile,
  networkFile,
  firewallFile,
  plainPeersFile,
  wireguardKeyFile,
  machineAddressFile,
  dataPathFile,
  policyCheckpointFile,
  cacheDirectory,
  nodeKeyFile,
  ingressProxyFile,
  ingressProxyDirectory,
  dashboardLoginsDirectory,
  'store',
  STORE_KEY_FILE,
  `${STORE_KEY_FILE}.id`,
  SNAPSHOTS_DIRECTORY,
  distributedDirectory,
  BACKUP_STATE_DIRECTORY,
  LAST_START_FILE,
  'helm-runs',
  incidentsDirectory,
  logArchiveDirectory,
  historyDirectory,
  containerdDirectory,
  criDirectory,
  ...ofAgent,
];

const OWN_LOG =
  /^(troupe|up|demo|host|gateway|node|keeper|machine|events|excess-events|audit|edge-access|dockerd|containerd)(-[\dT.-]{23})?\.log(\.\d)?$/;

const REPLACED_KEY = /^store\.key\.replaced-[\da-f]{8}$/;

/** Includes rotated logs, and the temporary files of atomic writes. */
export const isClusterFile = (name: string): boolean =>
  OWN_LOG.test(name) ||
  REPLACED_KEY.test(name) ||
  clusterFiles.includes(name.replace(/(\.\d{1,10})?\.new$/, '').replace(/\.next$/, ''));

/**
 * Creates the directory with mode 0700. Returns false and changes nothing if it already exists. Throws a one-line Error
 * that names it on failure.
 */
export function createDataDirectory(directory: string): boolean {
  try {
    if (ensureDirectory(directory, 0o700)) return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFile = code === 'EEXIST' || code === 'ENOTDIR';
    const reason = isFile
      ? 'the path, or one of its parents, is a file'
      : `${message}. Choose another directory with --data`;
    throw new Error(`failed to create data directory ${displayPath(directory)}: ${reason}`);
  }
  assertWritable(directory);
  assertNotPlanted(directory);
  return false;
}

/** In a place such as /tmp, another user can create the directory first, and then read or replace the cluster's keys. */
function assertNotPlanted(directory: string): void {
  const resolved = path.resolve(directory);
  const isOpenToAll = (statSync(path.dirname(resolved)).mode & constants.S_IWOTH) !== 0;
  const { uid } = lstatSync(resolved);
  if (!isOpenToAll || isTrustedUser(uid)) return;
  throw new Error(
    `data directory ${displayPath(directory)} belongs to the user with ID ${uid}, in a place where anyone can create it: run as its owner, or choose another directory with --data`,
  );
}

/** Idempotent, and never throws. */
export function hideFromGit(directory: string): void {
  try {
    ignoreInGit(directory, clusterFiles, isShared(directory));
  } catch {
    // A full disk must not prevent the start. The next start tries again.
  }
}

/** Whether the user keeps files there too, as with `--data .`. */
export const isShared = (directory: string): boolean =>
  path.basename(directory) !== '.troupe' &&
  (path.resolve(directory) === process.cwd() || !readdirSync(directory).every(isClusterFile));

/** Throws if the current user cannot use the directory, for example because it was created with sudo. */
export function assertWritable(directory: string): void {
  try {
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch {
    throw new Error(
      `no write permission for data directory ${displayPath(directory)}: run as its owner, or choose another directory with --data`,
    );
  }
}

/** Like `assertWritable`, and also throws if the last start was another user's, whose settings are private. */
export function assertStartable(directory: string): void {
  assertWritable(directory);
  for (const name of [LAST_START_FILE, ...markerFiles]) assertReadable(path.join(directory, name));
  const damaged = [machineFiles[0], networkFile, ingressProxyFile]
    .map((name) => path.join(directory, name))
    .find(isDamagedRecord);
  if (damaged !== undefined)
    throw new Error(
      `${damaged}, which has the cluster's settings, is damaged: delete it, and start with all your flags`,
    );
}

/** Whether a JSON file exists and has no object. Its readers would take it for missing, and use the defaults. */
export const isDamagedRecord = (file: string): boolean =>
  file.endsWith('.json') && existsSync(file) && !isJsonObject(tryReadJson(file));

/** Whether `troupe up` keeps a cluster's objects there, in LMDB or in its own Redis. */
export const hasOwnStore = (directory: string): boolean =>
  ['store', distributedDirectory].some((name) => existsSync(path.join(directory, name)));

export function isDataDirectory(directory: string): boolean {
  return readdirSync(directory).some((name) => markerFiles.includes(name));
}

/** Names each volume that is a directory here: those of claims, even in the trash, and those of images. */
export function claimsWithVolumes(directory: string): readonly string[] {
  const volumes = path.join(directory, claimedVolumes);
  const names = existsSync(volumes) ? readdirSync(volumes) : [];
  return [
    ...ownersOf(names),
    ...new Set(ownersOf(withPrefix(names, DELETED)).map((claim) => `${claim} (deleted)`)),
    ...describeUnclaimedData(directory),
  ];
}

/** Returns the names that belong to the cluster, with the marker files last. */
export function deletionOrder(names: readonly string[]): readonly string[] {
  return names.filter(isClusterFile).sort((a, b) => markerFiles.indexOf(a) - markerFiles.indexOf(b));
}
