/**
 * Decides whether a command may use a data directory that no flag names. Its files say which server gets the user's
 * manifests, which programs a start runs, and which process `troupe down` kills. Anyone can create /tmp/.troupe, and a
 * pod can create one in its volume, with any owner.
 */
import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryReadDirectory } from '../runtime/process/try-read.js';

/** The files that commands act on. Others, such as the logs of the ingress proxy, may have any owner. */
const STATE_FILE = /^cluster-id$|\.(json|kubeconfig)$/;
/** The directories in which a node keeps its pods' volumes. */
const VOLUME_DIRECTORIES: readonly string[] = ['pods', 'claimed-volumes', 'unclaimed-volumes', 'image-volumes'];
/** Every node has one of these beside its volumes. */
const NODE_FILES: readonly string[] = ['agent.json', 'cluster-id'];
const RUNTIME_DIRECTORY = /^(\/var)?\/(lib|run)\/(docker|containerd|containers|kubelet|troupe-node-[^/]+)\//;

/** Root, the user who runs the command, and the one who ran sudo. */
export const isTrustedUser = (uid: number): boolean =>
  uid === 0 || uid === process.geteuid?.() || String(uid) === process.env['SUDO_UID'];

/** Returns the end of a sentence about the directory, or undefined if it can be trusted or does not exist. */
export function findDistrust(directory: string): string | undefined {
  const stranger = ownersOf(directory).find((uid) => !isTrustedUser(uid));
  if (stranger !== undefined) return `belongs to user ${stranger}`;
  if (existsSync(directory) && isInContainerVolume(realpathSync(directory))) return "is among a container's files";
  return undefined;
}

/** The owners of the directory, of the files that commands act on, and of links to them. */
function ownersOf(directory: string): number[] {
  const names = tryReadDirectory(directory).filter((name) => STATE_FILE.test(name));
  const files = [directory, ...names.map((name) => path.join(directory, name))];
  return files.flatMap((file) => [...ownerOf(file, lstatSync), ...ownerOf(file, statSync)]);
}

/** Empty if the file is missing or out of reach, in which case the command cannot read it either. */
function ownerOf(file: string, stat: (file: string) => { readonly uid: number }): number[] {
  try {
    return [stat(file).uid];
  } catch {
    return [];
  }
}

function isInContainerVolume(directory: string): boolean {
  if (RUNTIME_DIRECTORY.test(directory)) return true;
  const names = directory.split(path.sep);
  return names.some((name, index) => VOLUME_DIRECTORIES.includes(name) && isNode(names.slice(0, index).join(path.sep)));
}

const isNode = (directory: string): boolean => NODE_FILES.some((name) => existsSync(path.join(directory, name)));
