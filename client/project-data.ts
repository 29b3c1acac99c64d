/**
 * A project's `.troupe` is a symbolic link into the user's state directory, so that tools which copy or clean the
 * project touch no keys and no data. Each cluster has a home there, with its data directory and a record of its project.
 */
import { lstatSync, readlinkSync, realpathSync, rmdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import path from 'node:path';
import { writeFileAtomicSync } from '../runtime/process/atomic-file.js';
import { tryReadDirectory, tryReadJson } from '../runtime/process/try-read.js';
import { LinkRecord } from './link-record.js';

/** The name of the link in a project, and of the data directory in a home. */
export const DATA_DIRECTORY = '.troupe';
const HOME_RECORD_FILE = 'project.json';
/** Each start rewrites the settings' paths, so only a few moves between two starts matter. */
const FORMER_PROJECTS_MAX = 8;

export interface HomeRecord {
  /** The directory that had the link when a command last followed it. */
  readonly project: string;
  /** Where that directory was before it was moved, the latest first. */
  readonly formerProjects?: readonly string[] | undefined;
  /** Tells that directory from a later one with the same path, such as a new clone. */
  readonly identity?: string | undefined;
  /** The data directory's path before it was moved out of its project. */
  readonly movedFrom?: string | undefined;
  /** The identity of the directory that is being copied here. While that is in the project, nothing uses the copy. */
  readonly copyOf?: string | undefined;
}

export interface ProjectData extends HomeRecord {
  /** The data directory in the home. It does not exist before the first start. */
  readonly data: string;
}

/** Where this user's homes are. */
export function stateDirectory(): string {
  const configured = process.env['XDG_STATE_HOME'] ?? '';
  const isOwn = path.isAbsolute(configured) && (!isUnderSudo() || belongsToRoot(configured));
  const home = isUnderSudo() ? userInfo().homedir : homedir();
  return path.join(isOwn ? configured : path.join(home, '.local', 'state'), 'troupe');
}

/** `sudo` may keep HOME and XDG_STATE_HOME. Directories that root created there would lock their user out. */
const isUnderSudo = (): boolean => process.geteuid?.() === 0 && process.env['SUDO_UID'] !== undefined;

/** For a directory that does not exist yet, its nearest parent decides. */
function belongsToRoot(directory: string): boolean {
  const stats = statSync(directory, { throwIfNoEntry: false });
  return stats ? stats.uid === 0 : belongsToRoot(path.dirname(directory));
}

const recordFileOf = (data: string): string => path.join(path.dirname(data), HOME_RECORD_FILE);

export const linkIn = (project: string): string => path.join(project, DATA_DIRECTORY);

/** Undefined unless `data` is the data directory of a home that this user can read. */
export function readProjectData(data: string): ProjectData | undefined {
  if (path.basename(data) !== DATA_DIRECTORY) return undefined;
  const { project, formerProjects, identity, movedFrom, copyOf } =
    tryReadJson<Partial<HomeRecord> | null>(recordFileOf(data)) ?? {};
  // A project may have a file of the same name.
  const isHome = typeof project === 'string' && path.basename(path.dirname(path.dirname(data))) === 'troupe';
  return isHome ? { data, project, formerProjects, identity, movedFrom, copyOf } : undefined;
}

export function writeProjectData({ data, project, formerProjects, movedFrom, copyOf }: ProjectData): void {
  const record: HomeRecord = { project, formerProjects, identity: identityOf(project), movedFrom, copyOf };
  writeFileAtomicSync(recordFileOf(data), `${JSON.stringify(record)}\n`, 0o600);
}

export function withProject(home: ProjectData, project: string): ProjectData {
  if (home.project === project) return home;
  const formerProjects = [home.project, ...(home.formerProjects ?? [])].filter((former) => former !== project);
  return { ...home, project, formerProjects: formerProjects.slice(0, FORMER_PROJECTS_MAX) };
}

/** Records the new place of a project that was renamed, so that its cluster is not taken for an abandoned one. */
function noteMove(home: ProjectData, linkedFrom: string): void {
  try {
    const project = realpathSync(linkedFrom);
    const isRenamed = project !== home.project && identityOf(project) === home.identity && !isProjectInPlace(home);
    // A record that root has replaced would lock its owner out.
    const isOwner = statSync(recordFileOf(home.data)).uid === process.geteuid?.();
    if (isRenamed && isOwner) writeProjectData(withProject(home, project));
  } catch {
    // The state directory may be full or read-only. The next start records the move, or fails.
  }
}

/** It has no device number, which can change at a boot. */
export function identityOf(project: string): string | undefined {
  const stats = statSync(project, { throwIfNoEntry: false });
  return stats && `${stats.ino} ${stats.birthtimeMs}`;
}

export const linkRecordOf = (project: string): LinkRecord => new LinkRecord(project, identityOf(project));

export function listProjectData(): ProjectData[] {
  const state = stateDirectory();
  return tryReadDirectory(state).flatMap((home) => readProjectData(path.join(state, home, DATA_DIRECTORY)) ?? []);
}

/** Undefined unless `link` is a symbolic link. */
export function targetOfLink(link: string): string | undefined {
  try {
    return path.resolve(path.dirname(link), readlinkSync(link));
  } catch {
    return undefined;
  }
}

/** Undefined unless `link` points to a home's data directory. */
export function followProjectLink(link: string): ProjectData | undefined {
  const target = path.basename(link) === DATA_DIRECTORY ? targetOfLink(link) : undefined;
  return target === undefined ? undefined : readProjectData(target);
}

export const isLinked = ({ project, data }: ProjectData): boolean => targetOfLink(linkIn(project)) === data;

/** False once the recorded project has been moved or deleted. Its link may be missing. */
export const isProjectInPlace = (home: ProjectData): boolean =>
  isLinked(home) || (home.identity !== undefined && identityOf(home.project) === home.identity);

/** Whether the project exists, and has nothing in the link's place. */
export function lacksLink(project: string): boolean {
  try {
    return statSync(project).isDirectory() && !lstatSync(linkIn(project), { throwIfNoEntry: false });
  } catch {
    return false;
  }
}

/** The home that the project has used last. */
export function findProjectData(project: string): ProjectData | undefined {
  const recordedAtMs = ({ data }: ProjectData): number =>
    statSync(recordFileOf(data), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const homes = listProjectData().filter((home) => home.project === project && home.identity === identityOf(project));
  return homes.toSorted((a, b) => recordedAtMs(b) - recordedAtMs(a))[0];
}

/**
 * Returns the absolute path of a data directory. For a project's link, that is the path in the home, which stays valid
 * if the link is deleted. A deleted link is restored, and one into a moved state directory is repaired.
 */
export function resolveDataDirectory(directory: string): string {
  const link = path.resolve(directory);
  if (path.basename(link) !== DATA_DIRECTORY) return link;
  const project = path.dirname(link);
  const unlinked = lacksLink(project) ? findLostTarget(project) : findMovedTarget(project);
  if (unlinked !== undefined) restoreLink(unlinked, link);
  const home = unlinked === undefined ? followProjectLink(link) : readProjectData(unlinked);
  if (home && home.project !== project) noteMove(home, project);
  return home?.data ?? link;
}

function restoreLink(target: string, link: string): void {
  try {
    if (findMovedTarget(path.dirname(link)) === target) rmSync(link);
    symlinkSync(target, link);
  } catch {
    // Another command was faster, or the project is read-only. The cluster is usable either way.
  }
}

/** Where the target of a project's dangling link is now, if the state directory has been moved with that home in it. */
export function findMovedTarget(project: string): string | undefined {
  const target = targetOfLink(linkIn(project));
  if (target === undefined || !isMissing(path.dirname(target))) return undefined;
  const data = path.join(stateDirectory(), path.basename(path.dirname(target)), DATA_DIRECTORY);
  const identity = readProjectData(data)?.identity;
  return identity !== undefined && identity === identityOf(project) && !isMissing(data) ? data : undefined;
}

/** False for a directory that this user cannot reach. */
function isMissing(directory: string): boolean {
  try {
    return !statSync(directory, { throwIfNoEntry: false });
  } catch {
    return false;
  }
}

const findLostTarget = (project: string): string | undefined =>
  findProjectData(project)?.data ?? linkRecordOf(project).findTarget();

/** The inverse of `resolveDataDirectory`, also for a file in the directory: the path that the user knows. */
export function pathInProject(file: string): string {
  const end = `${file}${path.sep}`.indexOf(`${path.sep}${DATA_DIRECTORY}${path.sep}`);
  const home = end === -1 ? undefined : readProjectData(linkIn(file.slice(0, end)));
  return home && isLinked(home) ? path.join(linkIn(home.project), path.relative(home.data, file)) : file;
}

/** Removes the home and the link of a data directory that does not exist. Idempotent. */
export function forgetIfDeleted(data: string): void {
  const home = readProjectData(data);
  if (!home || lstatSync(data, { throwIfNoEntry: false })) return;
  for (const project of [home.project, process.cwd()]) {
    if (isLinked({ data, project })) rmSync(linkIn(project), { force: true });
    linkRecordOf(project).remove(data);
  }
  rmSync(recordFileOf(data), { force: true });
  if (tryReadDirectory(path.dirname(data)).length === 0) rmdirSync(path.dirname(data));
}
