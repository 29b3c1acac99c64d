/**
 * `troupe join` on a control-plane node that was replaced, removed, or left out of a recovery or a restore. It joins like
 * a new machine, with new keys, but keeps its agent's directory and so its volumes. Nothing is deleted.
 */
import { existsSync, lstatSync, readFileSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { flushDirectorySync } from '../../runtime/process/sync-directory.js';
import { hashCaKey, type JoinToken } from '../../schemas/fleet/join-token.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { localApiDirectory } from '../../server/node/machine-caches.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import {
  BACKUP_STATE_DIRECTORY,
  entriesIn,
  FLEET_POINTER_FILE,
  isMountPoint,
} from '../../server/process/machine-directories.js';
import { isFormerMember } from '../supervisor/former-member.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { INSTALL_MANIFEST_FILE } from '../state/install-manifest.js';
import { InstalledVersions } from '../versions/installed-versions.js';

/** In the fleet file's directory and in the data directory. It has a subdirectory for each return. */
export const FORMER_STATE_DIRECTORY = 'former-control-plane';
const JOURNAL_FILE = 'returning.json';
const CONTROL_PLANE_DIRECTORIES = ['redis', 'nats', 'voter', 'keeper', 'host', 'gateway', BACKUP_STATE_DIRECTORY];

/** It is stored from the first change until the machine has joined, so that an interrupted join continues. */
export interface FormerNode {
  readonly fleet: Fleet;
  /** The hash of the cluster's CA, as in a token. */
  readonly authority: string;
  /** The relative path of the directories that get the old state. */
  readonly keptIn: string;
  /** From then on, the keys in the fleet file's directory are the new ones. */
  readonly isSetAside?: boolean;
}

const journalOf = ({ directory }: FleetDirectory): string => path.join(directory, JOURNAL_FILE);

/** Undefined unless this machine was a control-plane node of the token's cluster. Changes nothing. */
export function findFormerNode(token: JoinToken, directory: FleetDirectory, theirs: Fleet): FormerNode | undefined {
  if (existsSync(journalOf(directory))) {
    const begun: FormerNode = JSON.parse(readFileSync(journalOf(directory), 'utf8'));
    const hasJoined = begun.isSetAside && directory.exists;
    if (!hasJoined) return begun.authority === token.authority ? begun : undefined;
  }
  if (!directory.exists) return undefined;
  const fleet = directory.read();
  if (!isFormerMember(fleet, theirs) || hashCaKey(directory.secret('ca')) !== token.authority) return undefined;
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  return { fleet, authority: token.authority, keptIn: path.join(FORMER_STATE_DIRECTORY, time) };
}

/** The volumes are in the former data directory, and the containers in the former runtime. */
export function findReturnProblems(
  { fleet: { data } }: FormerNode,
  given: { readonly data: string; readonly runtime: string },
): readonly string[] {
  const runtime = readPersistedMachine(path.join(data, 'node'))?.runtime ?? given.runtime;
  return [
    ...(given.data === data ? [] : [`this machine's volumes are in ${data}: add --data ${data}`]),
    ...(given.runtime === runtime ? [] : [`this machine ran with another runtime: add --runtime ${runtime}`]),
  ];
}

export const describeFormerState = ({ fleet, keptIn }: FormerNode, { directory }: FleetDirectory): string =>
  `${fleet.machine} is no longer a control-plane node of cluster ${fleet.cluster}. It keeps its volumes. Its old store and keys go to ${path.join(fleet.data, keptIn)} and ${path.join(directory, keptIn)}: delete both when you no longer need them, because they contain the cluster's secrets.`;

/** Only for a stopped machine. Idempotent, even after an interruption. */
export function setFormerStateAside(former: FormerNode, directory: FleetDirectory): void {
  if (former.isSetAside) return;
  const { keptIn } = former;
  const { data } = former.fleet;
  const record = (state: FormerNode): void => writeFileAtomicSync(journalOf(directory), JSON.stringify(state), 0o600);
  record(former);
  const kept = [INSTALL_MANIFEST_FILE, JOURNAL_FILE, FORMER_STATE_DIRECTORY];
  const configuration = entriesIn(directory.directory).filter((name) => !kept.includes(name));
  // The fleet file goes first, so that a reboot starts nothing from half of the state.
  for (const name of [path.basename(directory.file), ...configuration]) moveAside(directory.directory, name, keptIn);
  for (const name of CONTROL_PLANE_DIRECTORIES) moveAside(data, name, keptIn);
  // With its saved pods, the agent would start them on volumes that may have been restored elsewhere.
  for (const name of ['agent.json', 'standing', FLEET_POINTER_FILE, localApiDirectory('')])
    moveAside(data, path.join('node', name), keptIn);
  // The cluster may have been upgraded meanwhile.
  const versions = new InstalledVersions(data);
  versions.select(versions.installRunningVersion());
  record({ ...former, isSetAside: true });
}

/** Call it once the machine has its new fleet file. Idempotent. */
export const finishReturn = (directory: FleetDirectory): void => rmSync(journalOf(directory), { force: true });

/** A directory that the administrator has put on another disk stays in place, and gets a subdirectory for its files. */
function moveAside(root: string, name: string, keptIn: string): void {
  const from = path.join(root, name);
  if (!existsSync(from)) return;
  const isElsewhere = lstatSync(from).isSymbolicLink() || isMountPoint(realpathSync(from));
  if (isElsewhere && statSync(from).isDirectory()) {
    for (const entry of entriesIn(from)) if (entry !== FORMER_STATE_DIRECTORY) moveAside(from, entry, keptIn);
    return;
  }
  const to = path.join(root, keptIn, name);
  ensureDirectory(path.dirname(to), 0o700);
  renameSync(from, to);
  for (const parent of [to, from]) flushDirectorySync(path.dirname(parent));
}
