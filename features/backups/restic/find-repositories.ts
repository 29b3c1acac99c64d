/** Finds the volumes' repositories by listing the target, so that it needs no catalog. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { accessTo, CLUSTER_REPOSITORY, type TargetAccess } from './repository-access.js';
import { runSftp } from './run-sftp.js';
import { s3Files } from './s3-files.js';
import { validateTarget } from './target.js';

/** A namespace, a claim and an ID. */
type RepositoryPath = readonly string[];
/** Returns the names of the directories in a path that is empty or ends with a slash. */
type ListDirectories = (path: string) => Promise<readonly string[]>;

const VOLUMES = 'volumes';
const DEPTH = 3;
/** Workers can create any name. Others than these are no repositories, and never become part of a command. */
const NAME = /^[a-z0-9][a-z0-9.-]*$/;
const REPOSITORIES_MAX = 50_000;
const TIMEOUT_MS = 600_000;

/** `scope` is empty, a namespace, or a namespace and a claim. Returns sorted paths below the target. Throws one line. */
export async function findRepositories(
  access: TargetAccess,
  scope: readonly string[],
  timeoutMs = TIMEOUT_MS,
): Promise<string[]> {
  if (!scope.every((name) => NAME.test(name))) return [];
  const find = { directory: findInDirectory, s3: findInBucket, sftp: findBySftp }[validateTarget(access)];
  try {
    return (await find(access, scope, AbortSignal.timeout(timeoutMs)))
      .map((names) => [VOLUMES, ...names].join('/'))
      .sort();
  } catch (error) {
    const cause = (error as Error).message.trim().split('\n').at(-1);
    throw new Error(`failed to list the volumes in ${access.target}: ${cause}`);
  }
}

async function descend(list: ListDirectories, scope: readonly string[]): Promise<RepositoryPath[]> {
  if (scope.length === DEPTH) return [scope];
  const found: RepositoryPath[] = [];
  for (const name of await list(scope.map((one) => `${one}/`).join(''))) {
    if (NAME.test(name)) found.push(...(await descend(list, [...scope, name])));
    if (found.length > REPOSITORIES_MAX) throw new Error(`there are more than ${REPOSITORIES_MAX}: name a namespace`);
  }
  return found;
}

async function findInDirectory({ target }: TargetAccess, scope: readonly string[]): Promise<RepositoryPath[]> {
  if (!existsSync(join(target, CLUSTER_REPOSITORY))) throw new Error('it is not mounted on this machine');
  const list: ListDirectories = async (path) => {
    const entries = await readdir(join(target, VOLUMES, path), { withFileTypes: true }).catch(ignoreMissing);
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  };
  return descend(list, scope);
}

function ignoreMissing(error: NodeJS.ErrnoException): never[] {
  if (error.code !== 'ENOENT') throw error;
  return [];
}

function findInBucket(access: TargetAccess, scope: readonly string[], signal: AbortSignal): Promise<RepositoryPath[]> {
  const files = s3Files(accessTo(access, VOLUMES), signal);
  return descend((path) => files.directories(path), scope);
}

/** One connection lists all levels. It starts in a directory that exists, and `-` accepts that nothing matches. */
async function findBySftp(
  access: TargetAccess,
  scope: readonly string[],
  signal: AbortSignal,
): Promise<RepositoryPath[]> {
  const pattern = [VOLUMES, ...scope, ...Array<string>(DEPTH - scope.length).fill('*'), 'config'].join('/');
  const commands = ['cd ..', `-ls -1 ${pattern}`];
  const paths = await runSftp(accessTo(access, CLUSTER_REPOSITORY), signal, commands);
  return paths
    .map((path) => path.split('/').slice(1, -1))
    .filter((names) => names.length === DEPTH && names.every((name) => NAME.test(name)));
}
