/**
 * How one pod ends: everything stops within its grace, in the kubelet's order. What is left then stays, for its logs, until the pod is deleted and its last status is
 * known to the API.
 */
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { type ContainerState, RuntimeError } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import type { Chores } from './chores.js';
import type { PodContainers } from './pod-containers.js';
import { graceSecondsOf } from './pod-facts.js';
import { nextToStop } from './pod-plan.js';
import type { PodSandbox } from './pod-sandbox.js';
import type { PodServices } from './pod-services.js';

export interface EndingPod {
  readonly uid: string;
  readonly pod: Pod;
  /** Its containers have done what they had to do: sidecars may end too. */
  readonly hasFinished: boolean;
  /** Nothing of it is left. */
  gone(): void;
}

export class PodEnd {
  /** All containers and the sandbox have stopped, and nothing will be started. */
  stopped = false;
  /** The control plane no longer knows the pod. */
  isRemoved = false;
  /** Monotonic: when everything must have stopped; undefined while the pod lives. */
  deadlineMs: number | undefined;
  /** Its folders have gone, as far as nobody can read them any more. */
  hasLeftDisk = false;
  #isTerminalReported = false;
  #isReleased = false;

  constructor(
    private readonly services: PodServices,
    private readonly host: EndingPod,
    private readonly containers: PodContainers,
    private readonly sandbox: PodSandbox,
    private readonly chores: Chores,
  ) {}

  /** Everything must have stopped by then; a deadline only comes nearer. */
  shorten(graceSeconds: number): void {
    const deadlineMs = this.services.clock.monotonic() + graceSeconds * 1_000;
    if (this.deadlineMs !== undefined && this.deadlineMs <= deadlineMs) return;
    this.deadlineMs = deadlineMs;
    this.containers.hurry();
  }

  /** The API has this status. True where that lets the pod's last traces go. */
  reported(status: PodStatus): boolean {
    if (!this.stopped || this.#isTerminalReported || !isTerminalPhase(status.phase)) return false;
    this.#isTerminalReported = true;
    return true;
  }

  /** Does what is next; called again whenever something has changed. */
  step(): void {
    const { containers, host } = this;
    containers.terminate();
    if (this.deadlineMs === undefined) this.shorten(graceSecondsOf(host.pod));
    if (this.stopped) return this.#leave();
    const next = nextToStop(host.pod, containers.record, host.hasFinished && !this.#isDeleted);
    for (const state of next) this.#stopOne(state);
    for (const { current } of containers.record.containers.values())
      if (current.state === 'running' && !next.includes(current)) containers.prepareStop(current, this.#secondsLeft);
    if (this.chores.count > containers.pulling || containers.record.anyRunning) return;
    const { sandbox } = containers.record;
    if (sandbox?.running) return this.#hold('sandbox', () => this.sandbox.stop(sandbox));
    this.stopped = true;
    this.#leave();
  }

  /** A pod that stays for its logs alone keeps no disks from others. */
  #leave(): void {
    if (!this.#isReleased && !this.#isDeleted)
      this.#hold('volumes', async () => {
        await this.services.volumes.release(this.host.uid);
        this.#isReleased = true;
      });
    this.cleanUpIfUnwanted();
  }

  cleanUpIfUnwanted(): void {
    if (!this.#isDeleted) return this.#leaveDisk();
    if (!this.isRemoved && !this.#isTerminalReported) return;
    this.#hold('clean up', async () => {
      await this.#removeContainers();
      await this.sandbox.remove();
      await this.services.volumes.remove(this.host.uid);
      this.host.gone();
    });
  }

  /** Its status stays as it was told. Repeatable. Throws RuntimeError. */
  async removeRemains(): Promise<void> {
    if (this.#isTerminalReported) await this.#removeContainers();
  }

  async #removeContainers(): Promise<void> {
    const ids = [...this.containers.record.containers.values()].flatMap(({ current, previous }) => [
      current.id,
      previous?.id ?? '',
    ]);
    await Promise.all(ids.filter(Boolean).map((id) => this.services.runtime.removeContainer(id)));
  }

  /** Nobody deletes a pod that has ended, as long as there are few: what it has in folders of its own would fill the disk. */
  #leaveDisk(): void {
    if (this.hasLeftDisk) return;
    this.#hold('folders', async () => {
      await this.services.volumes.removeScratch(this.host.pod);
      this.hasLeftDisk = true;
    });
  }

  get #isDeleted(): boolean {
    return this.isRemoved || this.host.pod.metadata.deletionTimestamp !== undefined;
  }

  get #secondsLeft(): number {
    const leftMs = this.deadlineMs! - this.services.clock.monotonic();
    return Math.max(leftMs / 1_000, agentLimits.graceSecondsMin);
  }

  #stopOne(state: ContainerState): void {
    this.#hold(`stop ${state.name}`, () => this.containers.stop(state, this.#secondsLeft));
  }

  /** A runtime that is away is tried again without an Event: the node's status says that it is away. */
  #hold(key: string, work: () => Promise<void>): void {
    this.chores.tryRun(`end ${key}`, async () => {
      try {
        await work();
      } catch (error) {
        const message = `error killing pod: ${(error as Error).message}`;
        if (!(error instanceof RuntimeError && error.kind === 'unavailable'))
          this.services.event(this.host.pod, 'Warning', 'FailedKillPod', message);
        throw error;
      }
    });
  }
}
