/** Tells the archive about a node's containers, and makes sure that it has their logs before they are removed. */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { ContainerRuntime, ContainerState } from '../../../node-agent/containers/container-runtime.js';
import { containerRunOf } from './container-run.js';
import type { LogArchive } from './log-archive.js';

export interface TrackerDependencies {
  readonly archive: LogArchive;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Tracked {
  state: ContainerState;
  pod: Pod | undefined;
  namespaceUid: string | undefined;
  /** The calls to the archive, in order. Never rejects. */
  work: Promise<void>;
  /** Copies the log through the runtime's API, if its file is not readable. */
  follower?: { readonly stop: AbortController; readonly done: Promise<void> } | undefined;
  retry?: boolean;
}

/** A stuck disk must not keep pods from being deleted. */
const REMOVAL_WAIT_MS = 20_000;
const RETRY_MS = 2_000;

export class ContainerTracker {
  readonly #tracked = new Map<string, Tracked>();
  #isStopped = false;

  constructor(private readonly deps: TrackerDependencies) {}

  observe(state: ContainerState, pod?: Pod, namespaceUid?: string): void {
    const known = this.#tracked.get(state.id);
    const isSame = known?.state.state === state.state && known.pod === pod && known.namespaceUid === namespaceUid;
    if (isSame || state.state === 'created') return;
    const tracked = Object.assign(known ?? { work: Promise.resolve() }, { state, pod, namespaceUid });
    this.#tracked.set(state.id, tracked);
    this.#schedule(tracked);
  }

  /** Never rejects. */
  async beforeRemoval(id: string): Promise<void> {
    const { archive, runtime, clock } = this.deps;
    const save = async () => {
      const state = this.#tracked.has(id) ? undefined : await runtime.container(id);
      if (state) this.observe(state);
      const tracked = this.#tracked.get(id);
      await tracked?.work;
      if (tracked?.follower) await this.#copyRest(tracked);
      await archive.drain(id, false);
    };
    const done = new AbortController();
    await Promise.race([save(), sleep(clock, REMOVAL_WAIT_MS, done.signal)]).catch((error: Error) => this.#warn(error));
    done.abort(new Error('saved'));
  }

  afterRemoval(id: string): void {
    this.#tracked.get(id)?.follower?.stop.abort();
    this.#tracked.delete(id);
    this.deps.archive.release(id).catch((error: Error) => this.#warn(error));
  }

  /** Also releases containers that something else has removed. */
  podRemoved(uid: string): void {
    for (const { state } of this.#tracked.values()) if (state.pod.uid === uid) this.afterRemoval(state.id);
  }

  stop(): void {
    this.#isStopped = true;
    for (const { follower } of this.#tracked.values()) follower?.stop.abort();
  }

  #schedule(tracked: Tracked): void {
    tracked.work = tracked.work
      .then(() => this.#sync(tracked))
      .catch((error: Error) => {
        if (tracked.retry === undefined) this.#warn(error);
        if (tracked.retry) return;
        tracked.retry = true;
        this.deps.clock.after(RETRY_MS, () => {
          tracked.retry = false;
          this.#schedule(tracked);
        });
      });
  }

  async #sync(tracked: Tracked): Promise<void> {
    const { archive, runtime } = this.deps;
    const { state, pod, namespaceUid } = tracked;
    if (this.#isStopped || this.#tracked.get(state.id) !== tracked) return;
    const file = runtime.logFile?.(state.id);
    if (!(await archive.track(containerRunOf(state, pod, namespaceUid), file))) return;
    if (state.state !== 'exited') {
      if (!file) tracked.follower ??= this.#follow(state.id);
      return;
    }
    if (!file) await this.#copyRest(tracked);
    await archive.drain(state.id, true);
  }

  #follow(id: string): NonNullable<Tracked['follower']> {
    const stop = new AbortController();
    const { signal } = stop;
    const run = async () => {
      while (!signal.aborted) {
        await this.#copy(id, true, signal).catch(() => {}); // The runtime is restarting, or the disk is full.
        await sleep(this.deps.clock, RETRY_MS, signal).catch(() => {});
      }
    };
    return { stop, done: run() };
  }

  /** A followed log may end before the last lines of a container that exits. */
  async #copyRest(tracked: Tracked): Promise<void> {
    const { follower } = tracked;
    tracked.follower = undefined;
    follower?.stop.abort();
    await follower?.done;
    await this.#copy(tracked.state.id, false, new AbortController().signal);
  }

  async #copy(id: string, follow: boolean, signal: AbortSignal): Promise<void> {
    const { archive, runtime } = this.deps;
    const since = await archive.resumePush(id);
    for await (const text of runtime.readLog?.(id, { since, follow }, signal) ?? []) await archive.push(id, text);
  }

  #warn({ message }: Error): void {
    if (!this.#isStopped) this.deps.logger.warn({ error: message }, "failed to archive a container's log");
  }
}
