/**
 * Stacks and clusters that share a Docker Engine may use the same build, and cannot see each other. So each stack adds a
 * tag of its own to the builds that it deploys, and the last one to remove its tag deletes the build.
 */
import { ignoring } from '../../client/server-error.js';
import { hashOf } from '../../schemas/stacks/object-names.js';
import type { ImageFact } from '../convert/conversion.js';
import type { Docker } from './docker-command.js';
import type { RollbackRun } from './roll-back-stack.js';

export interface OwnBuild {
  /** Such as `shop-web:ID`. */
  readonly image: string;
  /** The same with this stack's tag. */
  readonly ownName: string;
  /** Another stack has deployed it too. */
  readonly isShared: boolean;
}

type Run = Pick<RollbackRun, 'api' | 'stack' | 'docker'>;

const OWNER_INFIX = '-stack-';
const OWNER_LENGTH = 8;

/** The namespace's UID tells clusters apart. Undefined if the user may not read it. */
async function findOwner({ api, stack }: Run): Promise<string | undefined> {
  const namespace = await api.find('Namespace', api.namespace!).catch(ignoring(403));
  return namespace && hashOf(`${namespace.metadata.uid}/${stack}`, OWNER_LENGTH);
}

/** Idempotent. The tag of an unknown owner is never removed. */
export async function tagOwnBuilds(built: ReadonlyMap<string, ImageFact>, run: Run): Promise<void> {
  if (built.size === 0) return;
  const owner = (await findOwner(run)) ?? 'unknown';
  for (const image of new Set([...built.values()].map(({ reference }) => reference)))
    await run.docker.read(['tag', '--', image, image + OWNER_INFIX + owner]);
}

/** Leaves out a build with any tag other than its ID and its owners': it is the latest, or is kept by the user. */
export async function listOwnBuilds(repositories: readonly string[], run: Run): Promise<OwnBuild[]> {
  const owner = await findOwner(run);
  if (owner === undefined) return [];
  const builds: OwnBuild[] = [];
  for (const repository of repositories) {
    for (const [id, tags] of await listTags(run.docker, repository)) {
      const owners = tags.filter((tag) => tag !== id);
      const own = id + OWNER_INFIX + owner;
      if (owners.includes(own) && owners.every((tag) => tag.startsWith(id + OWNER_INFIX)))
        builds.push({ image: `${repository}:${id}`, ownName: `${repository}:${own}`, isShared: owners.length > 1 });
    }
  }
  return builds;
}

/** By the ID of the image. */
async function listTags(docker: Docker, repository: string): Promise<Map<string, string[]>> {
  const text = await docker.read(['image', 'ls', '--format={{.ID}} {{.Tag}}', '--', repository]);
  const tags = new Map<string, string[]>();
  for (const line of text.split('\n').filter(Boolean)) {
    const [id = '', tag = ''] = line.split(' ');
    tags.set(id, [...(tags.get(id) ?? []), tag]);
  }
  return tags;
}

/** Deletes the build, or leaves it to its other owners. Returns false if this stack still has it. */
export async function releaseBuild({ image, ownName, isShared }: OwnBuild, docker: Docker): Promise<boolean> {
  const remove = (name: string): Promise<boolean> =>
    docker.read(['image', 'rm', '--', name]).then(
      () => true,
      () => false,
    );
  if (!(await remove(ownName))) return false;
  if (isShared || (await remove(image))) return true;
  // Docker refuses to remove the last tag while a container has the image. The next deployment tries again.
  await docker.read(['tag', '--', image, ownName]);
  return false;
}
