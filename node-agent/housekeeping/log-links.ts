/** Containers' logs where collectors look for them: links to the engine's own files, in the kubelet's places. */
import { lstat, mkdir, readdir, readlink, rmdir, symlink, unlink } from 'node:fs/promises';
import path from 'node:path';

export interface LoggedContainer {
  readonly id: string;
  readonly name: string;
  readonly attempt: number;
  readonly pod: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** The engine's. */
  readonly file: string;
}

/** A file's name has no more. */
const NAME_MAX = 255;
const SUFFIX = '.log';

/** Below `/var/log`, or where that is somebody else's, below a folder like it. */
export class LogLinks {
  /** By the container's id: its two links. */
  readonly #made = new Map<string, readonly [byPod: string, byContainer: string]>();

  constructor(private readonly root: string) {}

  /** Makes what is missing, and removes what was made for containers that are gone. */
  async follow(containers: readonly LoggedContainer[]): Promise<void> {
    const ids = new Set(containers.map(({ id }) => id));
    for (const [id, links] of this.#made) {
      if (ids.has(id)) continue;
      this.#made.delete(id);
      await removeLinks(links);
    }
    for (const container of containers) if (!this.#made.has(container.id)) await this.#make(container);
  }

  async #make(container: LoggedContainer): Promise<void> {
    const [byPod, byContainer] = linksOf(container).map((link) => path.join(this.root, link));
    await link(container.file, byPod!);
    await link(byPod!, byContainer!);
    this.#made.set(container.id, [byPod!, byContainer!]);
  }
}

/** `pods/default_web-0_<uid>/app/0.log` and `containers/web-0_default_app-<id>.log`. */
export function linksOf({ id, name, attempt, pod }: LoggedContainer): readonly [string, string] {
  const folder = `${pod.namespace}_${pod.name}_${pod.uid}`;
  const flat = `${pod.name}_${pod.namespace}_${name}-${id}`.slice(0, NAME_MAX - SUFFIX.length);
  return [path.join('pods', folder, name, `${attempt}${SUFFIX}`), path.join('containers', flat + SUFFIX)];
}

/** One that leads elsewhere is from an earlier container. */
async function link(target: string, place: string): Promise<void> {
  const known = await readlink(place).catch(() => undefined);
  if (known === target) return;
  if (known !== undefined) await unlink(place);
  await mkdir(path.dirname(place), { recursive: true, mode: 0o755 });
  await symlink(target, place);
}

/** With the folders that are empty then. */
async function removeLinks([byPod, byContainer]: readonly [string, string]): Promise<void> {
  for (const place of [byContainer, byPod]) await unlink(place).catch(() => {});
  const folder = path.dirname(byPod);
  for (const each of [folder, path.dirname(folder)]) await rmdir(each).catch(() => {});
}

/** What an agent that was killed, or a cluster that went down, has left: links to files of this engine that are there no more. Never rejects. */
export async function removeDeadLinks(root: string, engineFolder: string): Promise<void> {
  const containers = path.join(root, 'containers');
  for (const name of await namesIn(containers)) {
    const byContainer = path.join(containers, name);
    const byPod = await readlink(byContainer).catch(() => '');
    const file = await readlink(byPod).catch(() => '');
    const isOurs = file.startsWith(`${engineFolder}/`) && byPod.startsWith(`${root}/pods/`);
    if (isOurs && !(await isThere(file))) await removeLinks([byPod, byContainer]);
  }
}

/** Whether another kubelet keeps its logs there: it has files where there are only links of ours. */
export async function isKubelets(root: string): Promise<boolean> {
  for (const pod of (await namesIn(path.join(root, 'pods'))).slice(0, LOOKED_AT_MAX)) {
    for (const container of await namesIn(path.join(root, 'pods', pod))) {
      const folder = path.join(root, 'pods', pod, container);
      for (const file of await namesIn(folder)) if ((await lstat(path.join(folder, file))).isFile()) return true;
    }
  }
  return false;
}

const LOOKED_AT_MAX = 20;

const namesIn = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);

const isThere = (file: string): Promise<boolean> =>
  lstat(file).then(
    () => true,
    () => false,
  );
