/** Finds the cluster on which a command acts. It only looks at files, so the cluster may be stopped. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryReadJson } from '../runtime/process/try-read.js';
import { FLEET_FILE, type Fleet } from '../schemas/fleet/machines.js';
import {
  DATA_DIRECTORY,
  followProjectLink,
  isProjectInPlace,
  resolveDataDirectory,
  targetOfLink,
} from './project-data.js';
import { findDistrust } from './trusted-directory.js';

export interface ClusterFlags {
  readonly kubeconfig?: string | undefined;
  readonly data?: string | undefined;
  /** The default, `FLEET_FILE`, selects nothing. */
  readonly fleet?: string | undefined;
}

/** `controlPlane` is this machine's fleet only if the machine has its kubeconfig, which a worker lacks. */
export type Place = 'KUBECONFIG' | 'workingDirectory' | 'parentDirectory' | 'controlPlane' | 'fleet';

/** A cluster with neither `data` nor `fleet` can be reached only through its API. */
interface Cluster {
  /** They may be missing. */
  readonly kubeconfigs: readonly string[];
  /** The absolute data directory of `troupe up`, or any other directory that `--data` names. */
  readonly data?: string;
  /** The fleet file. */
  readonly fleet?: string;
}

export interface FoundCluster extends Cluster {
  readonly place: Place | 'flag';
}

const KUBECONFIG_FILE = 'admin.kubeconfig';
const ORDER: readonly Place[] = ['KUBECONFIG', 'workingDirectory', 'parentDirectory', 'fleet'];

/**
 * Returns the first of: the cluster that a flag names, that of KUBECONFIG, the nearest `.troupe` upwards, and this
 * machine's fleet. `first` lists the places that a command prefers, as docs/reference/clients.md promises for those that
 * work on a machine's files. Throws like `requireDefaultDirectory` if it comes to `./.troupe`.
 */
export function findCluster(flags: ClusterFlags, first: readonly Place[] = []): FoundCluster | undefined {
  const named = findByFlags(flags);
  if (named) return { ...named, place: 'flag' };
  for (const place of [...first, ...ORDER]) {
    const cluster = findIn(place);
    if (cluster) return { ...cluster, place };
  }
  return undefined;
}

/**
 * Returns the absolute data directory of a command without `--data`. Throws one line if it cannot be trusted. To pass
 * it over would be wrong too: the user may well mean it, and the command would act on another cluster.
 */
export function requireDefaultDirectory(): string {
  const data = resolveDataDirectory(DATA_DIRECTORY);
  const link = path.resolve(DATA_DIRECTORY);
  const distrust = findDistrust(link);
  if (distrust !== undefined)
    throw new UntrustedDirectoryError(
      `${link} ${distrust}: if you trust it, name it with --data, or else change to another directory`,
    );
  assertUsableLink(link);
  return data;
}

function assertUsableLink(link: string): void {
  assertNotCopiedLink(link);
  if (!isDangling(link) || followProjectLink(link)) return;
  // Its disk may not be mounted. Neither a new cluster nor another one must take its place.
  throw new UntrustedDirectoryError(
    `${link} is a link to ${targetOfLink(link)}, which is missing: bring that directory back, set XDG_STATE_HOME if you have moved it, or delete the link to create a new cluster`,
  );
}

/** False for a target that this user may not reach, such as that of a cluster which was started with sudo. */
function isDangling(link: string): boolean {
  try {
    return targetOfLink(link) !== undefined && !statSync(link, { throwIfNoEntry: false });
  } catch {
    return false;
  }
}

/** A copy of a project has the original's link, through which `down --purge` would delete the original's data. */
function assertNotCopiedLink(link: string): void {
  const home = followProjectLink(link);
  if (!home || !isProjectInPlace(home) || realpathSync(home.project) === path.dirname(link)) return;
  throw new UntrustedDirectoryError(
    `${link} is a copied link to the cluster of ${home.project}: to use that cluster, name it with --data, or else delete the link`,
  );
}

class UntrustedDirectoryError extends Error {}

/** Like `findCluster` without flags, for a command that only mentions the result. It refuses no directory. */
export function findUsualCluster(first: readonly Place[] = []): FoundCluster | undefined {
  try {
    return findCluster({}, first);
  } catch (error) {
    if (error instanceof UntrustedDirectoryError) return undefined;
    throw error;
  }
}

function findByFlags({ kubeconfig, data, fleet = FLEET_FILE }: ClusterFlags): Cluster | undefined {
  if (kubeconfig !== undefined) return ofKubeconfigs([kubeconfig], fleet);
  if (data === undefined) return fleet === FLEET_FILE ? undefined : ofFleet(fleet);
  return tryReadJson<Fleet>(fleet)?.data === path.resolve(data) ? ofFleet(fleet) : ofData(data);
}

function findIn(place: Place): Cluster | undefined {
  switch (place) {
    case 'KUBECONFIG': {
      const files = (process.env['KUBECONFIG'] ?? '').split(path.delimiter).filter(Boolean);
      return files.length > 0 ? ofKubeconfigs(files, FLEET_FILE) : undefined;
    }
    case 'workingDirectory':
      return holdsDefaultCluster() ? ofData(requireDefaultDirectory()) : undefined;
    case 'parentDirectory':
      return findAbove();
    case 'controlPlane':
      return existsSync(kubeconfigIn(path.dirname(FLEET_FILE))) ? ofFleet(FLEET_FILE) : undefined;
    case 'fleet':
      return existsSync(FLEET_FILE) ? ofFleet(FLEET_FILE) : undefined;
  }
}

const kubeconfigIn = (directory: string): string => path.join(directory, KUBECONFIG_FILE);

function ofData(directory: string): Cluster {
  const data = resolveDataDirectory(directory);
  return { kubeconfigs: [kubeconfigIn(data)], data };
}

const ofFleet = (fleet: string): Cluster => ({ kubeconfigs: [kubeconfigIn(path.dirname(path.resolve(fleet)))], fleet });

/** The first file sets the current context. If it is a cluster's own file and not a copy, the cluster is beside it. */
function ofKubeconfigs(kubeconfigs: readonly string[], fleet: string): Cluster {
  const file = path.resolve(kubeconfigs.find((name) => existsSync(name)) ?? kubeconfigs[0]!);
  if (path.basename(file) !== KUBECONFIG_FILE) return { kubeconfigs };
  const directory = resolveDataDirectory(path.dirname(file));
  if (directory === path.dirname(path.resolve(fleet)) && existsSync(fleet)) return { kubeconfigs, fleet };
  return existsSync(path.join(directory, 'cluster-id')) ? { kubeconfigs, data: directory } : { kubeconfigs };
}

function findAbove(): Cluster | undefined {
  const candidates = parentDirectories().map((parent) => path.join(parent, DATA_DIRECTORY));
  const data = candidates.find(
    (candidate) => holdsCluster(resolveDataDirectory(candidate)) && findDistrust(candidate) === undefined,
  );
  if (data === undefined) return undefined;
  assertUsableLink(data);
  return ofData(data);
}

/** The nearest comes first. A working directory that was deleted has none. */
function parentDirectories(): string[] {
  try {
    const names = process.cwd().split(path.sep).filter(Boolean);
    return names.map((_, count) => path.join(path.sep, ...names.slice(0, count))).toReversed();
  } catch {
    return [];
  }
}

/** A working directory that was deleted has none. */
function holdsDefaultCluster(): boolean {
  try {
    return holdsCluster(resolveDataDirectory(DATA_DIRECTORY));
  } catch {
    return false;
  }
}

/** A directory that this user cannot reach counts too, so that a command does not pass it and use another cluster. */
function holdsCluster(directory: string): boolean {
  if (isDangling(directory)) return true;
  if (!existsSync(directory) && targetOfLink(directory) === undefined) return false;
  try {
    const names = [KUBECONFIG_FILE, 'cluster-id', 'run.json'];
    return names.some((name) => statSync(path.join(directory, name), { throwIfNoEntry: false }));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
