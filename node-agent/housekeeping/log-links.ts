/** Creates symlinks to the engine's log files at the kubelet's paths, where log collectors expect them. */
import { lstat, mkdir, readdir, readlink, rmdir, symlink, unlink } from 'node:fs/promises';
import path from 'node:path';

export interface LoggedContainer {
  readonly id: string;
  readonly name: string;
  readonly attempt: number;
  readonly pod: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** The engine's log file. */
  readonly file: string;
}

/** The maximum length of a file name. */
const NAME_MAX = 255;
const SUFFIX = '.log';

/** Manages the links below `/var/log`, or below a fallback directory with the same layout. */
export class LogLinks {
  /** The two links of each container, by container ID. */
  readonly #links = new Map<string, readonly [byPod: string, byContainer: string]>();

  constructor(private readonly root: string) {}

  /** Creates missing links and removes those of containers that are gone. */
  async sync(containers: readonly LoggedContainer[]): Promise<void> {
    const ids = new Set(containers.map(({ id }) => id));
    for (const [id, links] of this.#links) {
      if (ids.has(id)) continue;
      this.#links.delete(id);
      await removeLinks(links);
    }
    for (const container of containers) if (!this.#links.has(container.id)) await this.#create(container);
  }

  async #create(container: LoggedContainer): Promise<void> {
    const [byPod, byContainer] = linksOf(container).map((link) => path.join(this.root, link));
    await link(container.file, byPod!);
    await link(byPod!, byContainer!);
    this.#links.set(container.id, [byPod!, byContainer!]);
  }
}

/** `pods/default_web-0_<uid>/app/0.log` and `containers/web-0_default_app-<id>.log`. */
export function linksOf({ id, name, attempt, pod }: LoggedContainer): readonly [string, string] {
  const directory = `${pod.namespace}_${pod.name}_${pod.uid}`;
  const flat = `${pod.name}_${pod.namespace}_${name}-${id}`.slice(0, NAME_MAX - SUFFIX.length);
  return [path.join('pods', directory, name, `${attempt}${SUFFIX}`), path.join('containers', flat + SUFFIX)];
}

/** Replaces a link with another target, which is left over from an earlier container. */
async function link(target: string, linkPath: string): Promise<void> {
  const known = await readlink(linkPath).catch(() => undefined);
  if (known === target) return;
  if (known !== undefined) await unlink(linkPath);
  await mkdir(path.dirname(linkPath), { recursive: true, mode: 0o755 });
  await symlink(target, linkPath);
}

/** Also removes the directories that become empty. */
async function removeLinks([byPod, byContainer]: readonly [string, string]): Promise<void> {
  for (const linkPath of [byContainer, byPod]) await unlink(linkPath).catch(() => {});
  const directory = path.dirname(byPod);
  for (const each of [directory, path.dirname(directory)]) await rmdir(each).catch(() => {});
}

/** Removes links to deleted log files of this engine, left by a killed agent or a stopped cluster. Never rejects. */
export async function removeDeadLinks(root: string, engineDirectory: string): Promise<void> {
  const containers = path.join(root, 'containers');
  for (const name of await namesIn(containers)) {
    const byContainer = path.join(containers, name);
    const byPod = await readlink(byContainer).catch(() => '');
    const file = await readlink(byPod).catch(() => '');
    const isOurs = file.startsWith(`${engineDirectory}/`) && byPod.startsWith(`${root}/pods/`);
    if (isOurs && !(await exists(file))) await removeLinks([byPod, byContainer]);
  }
}

/** Whether another kubelet writes its logs here. A kubelet creates regular files, whereas Troupe creates only links. */
export async function isUsedByKubelet(root: string): Promise<boolean> {
  for (const pod of (await namesIn(path.join(root, 'pods'))).slice(0, PODS_CHECKED_MAX)) {
    for (const container of await namesIn(path.join(root, 'pods', pod))) {
      const directory = path.join(root, 'pods', pod, container);
      for (const file of await namesIn(directory)) if ((await lstat(path.join(directory, file))).isFile()) return true;
    }
  }
  return false;
}

const PODS_CHECKED_MAX = 20;

const namesIn = (directory: string): Promise<string[]> => readdir(directory).catch(() => []);

const exists = (file: string): Promise<boolean> =>
  lstat(file).then(
    () => true,
    () => false,
  );
