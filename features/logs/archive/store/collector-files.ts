/** Writes container logs in the CRI format at the kubelet's paths, where log collectors expect them. */
import { appendFileSync, chmodSync, lstatSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { rmdirSync, rmSync, statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { removeDeadEngineLinks } from '../../../../migrations/readers/features/logs/archive/store/engine-links.js';
import type { LogRun } from '../../../../schemas/logs/log-run.js';
import { containerLinksIn, namesIn, orUndefined, targetOf } from './collector-entries.js';

/** The maximum length of a file name. */
const NAME_MAX = 255;
const SUFFIX = '.log';
/** The kubelet's containerLogMaxSize. One rotated file is kept, for collectors that are still reading it. */
const FILE_BYTES_MAX = 10 * 1024 ** 2;
/** In each pod's directory. It names the agent's data directory, and tells Troupe's files from a kubelet's. */
const MARKER = '.troupe';
const PODS_CHECKED_MAX = 20;

type Container = Pick<LogRun, 'id' | 'namespace' | 'pod' | 'podUid' | 'container' | 'attempt'>;

/** `pods/default_web-0_<uid>/app/0.log`, and the link `containers/web-0_default_app-<id>.log`. */
export function collectorPathsOf({ id, namespace, pod, podUid, container, attempt }: Container): [string, string] {
  const rest = `${namespace}__${podUid}`.length;
  const directory = `${namespace}_${pod.slice(0, NAME_MAX - rest)}_${podUid}`;
  const flat = `${pod}_${namespace}_${container}-${id}`.slice(0, NAME_MAX - SUFFIX.length);
  return [path.join('pods', directory, container, `${attempt}${SUFFIX}`), path.join('containers', flat + SUFFIX)];
}

export class CollectorFiles {
  /** The lengths of the files that this process has opened. */
  readonly #lengths = new Map<string, number>();

  /** `root` is `/var/log`, or a directory with the same layout. */
  constructor(
    private readonly root: string,
    private readonly owner: string,
  ) {}

  /** Creates the file and its link if they are missing. */
  append(run: Container, text: Uint8Array): void {
    const [file, link] = this.#pathsOf(run);
    let length = this.#lengths.get(run.id) ?? this.#create(file, link);
    this.#lengths.delete(run.id); // After a failure, the next call creates the directories again.
    if (length >= FILE_BYTES_MAX) {
      renameSync(file, `${file}.1`);
      length = 0;
    }
    appendFileSync(file, text, { mode: 0o640 });
    this.#lengths.set(run.id, length + text.length);
  }

  empty(run: Container): void {
    const [file] = this.#pathsOf(run);
    rmSync(`${file}.1`, { force: true });
    if (lstatSync(file, { throwIfNoEntry: false })?.isFile()) truncateSync(file);
    this.#lengths.delete(run.id);
  }

  /** Also removes the directories that become empty. */
  remove(run: Container): void {
    const [file, link] = this.#pathsOf(run);
    this.#lengths.delete(run.id);
    for (const each of [link, file, `${file}.1`]) rmSync(each, { force: true });
    const [container, pod] = [path.dirname(file), path.dirname(path.dirname(file))];
    if (namesIn(container).length === 0 && namesIn(pod).includes(run.container)) rmdirSync(container);
    if (namesIn(pod).every((name) => name === MARKER)) rmSync(pod, { recursive: true, force: true });
  }

  #pathsOf(run: Container): [string, string] {
    const [file, link] = collectorPathsOf(run);
    return [path.join(this.root, file), path.join(this.root, link)];
  }

  #create(file: string, link: string): number {
    for (const each of [file, link]) mkdirSync(path.dirname(each), { recursive: true, mode: 0o755 });
    for (const name of ['pods', 'containers']) hideFromOthers(path.join(this.root, name));
    writeFileSync(path.join(file, '..', '..', MARKER), this.owner);
    const stats = lstatSync(file, { throwIfNoEntry: false });
    // A link leads to someone else's file, which must not be written to.
    if (stats && !stats.isFile()) rmSync(file);
    if (targetOf(link) !== file) {
      rmSync(link, { force: true });
      symlinkSync(file, link);
    }
    return stats?.isFile() ? stats.size : 0;
  }
}

/**
 * The entries name namespaces and pods. The kubelet's `pods` has the mode 0750 too. A collector that can read the files,
 * as their owner or group, still can.
 */
function hideFromOthers(directory: string): void {
  const { mode } = statSync(directory);
  if (mode & 0o007) chmodSync(directory, mode & 0o7770);
}

/** Whether another kubelet writes its logs here. Its pods have regular files, and lack Troupe's marker. */
export function isUsedByKubelet(root: string): boolean {
  const pods = namesIn(path.join(root, 'pods')).map((name) => path.join(root, 'pods', name));
  const unmarked = pods.filter((pod) => ownerOf(pod) === undefined).slice(0, PODS_CHECKED_MAX);
  const children = (directory: string) => namesIn(directory).map((name) => path.join(directory, name));
  const isFile = (file: string) => lstatSync(file, { throwIfNoEntry: false })?.isFile();
  return unmarked.flatMap(children).flatMap(children).some(isFile);
}

/** Removes the files that the agent with this data directory wrote, and the links whose container is gone. */
export function removeCollectorFiles(root: string, owner: string): void {
  removeDeadEngineLinks(root);
  const pods = namesIn(path.join(root, 'pods')).map((name) => path.join(root, 'pods', name));
  const own = pods.filter((pod) => ownerOf(pod) === owner);
  for (const { link, pod } of containerLinksIn(root)) if (own.includes(pod)) rmSync(link, { force: true });
  for (const pod of own) rmSync(pod, { recursive: true, force: true });
}

const ownerOf = (pod: string) => orUndefined(() => readFileSync(path.join(pod, MARKER), 'utf8'));
