/** Names, rotates and deletes the log files that a CRI runtime writes. The runtime does none of that itself. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { ContainerState, LogFile } from '../containers/container-runtime.js';
import type { CriClient } from './cri-client.js';
import { cri } from './methods.js';

type Run = Pick<ContainerState, 'pod' | 'name' | 'attempt'>;

/** The kubelet's `containerLogMaxSize` and `containerLogMaxFiles`. */
const FILE_BYTES_MAX = 10 * 1024 ** 2;
const ROTATED_MAX = 4;
/** A fifth of the kubelet's interval, so that a container that writes 5 MB/s keeps files of at most 20 MB. */
const CHECK_EVERY_MS = 2_000;
/** CRI-O may not answer for a container that is stopping, and the other containers' logs must not wait for it. */
const REOPEN_MS = 5_000;

/** Relative to the pod's directory. A container's name has no underscore. */
export const logNameOf = ({ name, attempt }: Run): string => `${name}_${attempt}.log`;

const generationsOf = (file: string): string[] =>
  Array.from({ length: ROTATED_MAX + 1 }, (_, n) => (n === 0 ? file : `${file}.${n}`));

const sizeOf = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.size;

export class LogFiles {
  /** The files of the running containers, by ID. */
  readonly #watched = new Map<string, string>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(
    private readonly root: string,
    private readonly deps: { readonly client: CriClient; readonly clock: Clock; readonly logger: Logger },
  ) {}

  directoryOf(podUid: string): string {
    return join(this.root, podUid);
  }

  fileOf(run: Run): LogFile {
    return { path: join(this.directoryOf(run.pod.uid), logNameOf(run)), format: 'cri', rotatedMax: ROTATED_MAX };
  }

  create(run: Run): void {
    mkdirSync(this.directoryOf(run.pod.uid), { recursive: true, mode: 0o700 });
    appendFileSync(this.fileOf(run).path, '', { mode: 0o640 });
  }

  bytesOf(run: Run): number {
    return generationsOf(this.fileOf(run).path).reduce((sum, file) => sum + (sizeOf(file) ?? 0), 0);
  }

  remove(container: ContainerState): void {
    this.unwatch(container.id);
    for (const file of generationsOf(this.fileOf(container).path)) rmSync(file, { force: true });
  }

  removePod(podUid: string): void {
    if (podUid !== '') rmSync(this.directoryOf(podUid), { recursive: true, force: true });
  }

  /** Removes what a killed agent has left of other pods. */
  retainOnly(podUids: ReadonlySet<string>): void {
    for (const uid of existsSync(this.root) ? readdirSync(this.root) : []) if (!podUids.has(uid)) this.removePod(uid);
  }

  watch(container: ContainerState): void {
    this.#watched.set(container.id, this.fileOf(container).path);
    this.#checkLater();
  }

  unwatch(id: string): void {
    this.#watched.delete(id);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #checkLater(): void {
    if (this.#timer || this.#isClosed || this.#watched.size === 0) return;
    this.#timer = this.deps.clock.after(CHECK_EVERY_MS, () => void this.#check());
  }

  async #check(): Promise<void> {
    for (const [id, file] of this.#watched)
      await this.#rotateIfFull(id, file).catch(({ message }: Error) =>
        this.deps.logger.debug({ id, error: message }, "failed to rotate a container's log"),
      );
    this.#timer = undefined;
    this.#checkLater();
  }

  /** The file is missing after a rotation that was interrupted, and the runtime then still writes to `FILE.1`. */
  async #rotateIfFull(id: string, file: string): Promise<void> {
    const bytes = sizeOf(file);
    if (bytes !== undefined && bytes < FILE_BYTES_MAX) return;
    const names = generationsOf(file);
    for (let n = bytes === undefined ? 0 : ROTATED_MAX; n > 0; n--)
      if (existsSync(names[n - 1]!)) renameSync(names[n - 1]!, names[n]!);
    await this.deps.client.call(cri.reopenLog, { id }, { deadlineMs: REOPEN_MS });
  }
}
