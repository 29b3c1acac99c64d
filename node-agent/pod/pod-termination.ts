/**
 * Terminates one pod: stops everything within the grace period, in the kubelet's order. Exited containers stay, for
 * their logs, until the pod is deleted and the API has its final status.
 */
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { type ContainerState, RuntimeError } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import type { PodTasks } from './pod-tasks.js';
import type { PodContainers } from './pod-containers.js';
import { graceSecondsOf } from './pod-facts.js';
import { nextToStop } from './pod-plan.js';
import type { PodSandbox } from './pod-sandbox.js';
import type { PodServices } from './pod-services.js';
import { recordVolumeOwner } from './inherited-volumes.js';
import { saveEngineVolumes } from '../../migrations/readers/node-agent/volumes/engine-volumes.js';

export interface TerminatingPod {
  readonly uid: string;
  readonly pod: Pod;
  /** The main containers have finished, so sidecars may stop too. */
  readonly hasFinished: boolean;
  /** Called when nothing of the pod is left on the node. */
  onRemoved(): void;
}

export class PodTermination {
  /** All containers and the sandbox have stopped, and nothing will be started. */
  stopped = false;
  /** The pod no longer exists in the control plane. */
  isRemoved = false;
  /** The monotonic time by which everything must have stopped. Undefined unless the pod is terminating. */
  deadlineMs: number | undefined;
  /** The pod's scratch volumes, which nothing can read any more, have been removed. */
  isScratchRemoved = false;
  #isTerminalReported = false;
  #isReleased = false;
  #areClaimsReleased = false;

  constructor(
    private readonly services: PodServices,
    private readonly host: TerminatingPod,
    private readonly containers: PodContainers,
    private readonly sandbox: PodSandbox,
    private readonly tasks: PodTasks,
  ) {}

  /** Sets the deadline to `graceSeconds` from now. The deadline can only move earlier. */
  shorten(graceSeconds: number): void {
    const deadlineMs = this.services.clock.monotonic() + graceSeconds * 1_000;
    if (this.deadlineMs !== undefined && this.deadlineMs <= deadlineMs) return;
    this.deadlineMs = deadlineMs;
    this.containers.shortenGracePeriod();
  }

  /** Records that the API has accepted this status. Returns true if the pod may now be cleaned up. */
  markReported(status: PodStatus): boolean {
    if (!this.stopped || this.#isTerminalReported || !isTerminalPhase(status.phase)) return false;
    this.#isTerminalReported = true;
    return true;
  }

  /** Performs the next step of termination. Called again after every change. */
  step(): void {
    const { containers, host } = this;
    containers.terminate();
    if (this.deadlineMs === undefined) this.shorten(graceSecondsOf(host.pod));
    if (this.stopped) return this.#release();
    const next = nextToStop(host.pod, containers.record, host.hasFinished && !this.#isDeleted);
    for (const state of next) this.#stopOne(state);
    for (const { current } of containers.record.containers.values())
      if (current.state === 'running' && !next.includes(current)) containers.prepareStop(current, this.#secondsLeft);
    if (this.tasks.count > containers.pulling || containers.record.anyRunning) return;
    const { sandbox } = containers.record;
    if (sandbox?.running) return this.#runTask('sandbox', () => this.sandbox.stop(sandbox));
    // The pod's terminal phase frees its devices for other pods, so they are unprepared first.
    if (!this.#areClaimsReleased && this.services.claims.isInUse)
      return this.#runTask('claims', () => this.#releaseClaims());
    this.stopped = true;
    this.#release();
  }

  async #releaseClaims(): Promise<void> {
    await this.services.claims.release(this.host.uid);
    this.#areClaimsReleased = true;
  }

  /** Releases the address and the volumes of a pod that stays only for its logs, so that other pods can use them. */
  #release(): void {
    if (this.sandbox.mayHoldAddress && !this.#isDeleted)
      this.#runTask('sandbox', () => this.sandbox.stop(this.containers.record.sandbox!));
    if (!this.#isReleased && !this.#isDeleted)
      this.#runTask('volumes', async () => {
        await this.services.volumes.release(this.host.uid);
        this.#isReleased = true;
      });
    this.cleanUpIfUnwanted();
  }

  cleanUpIfUnwanted(): void {
    if (!this.#isDeleted) return this.#removeScratch();
    if (!this.isRemoved && !this.#isTerminalReported) return;
    this.#runTask('clean up', async () => {
      await this.#removeContainers();
      await this.sandbox.remove();
      if (this.services.claims.isInUse) await this.#releaseClaims(); // A rejected pod may have had them before a reboot.
      await this.services.volumes.remove(this.host.uid);
      this.host.onRemoved();
    });
  }

  /** Removes the exited containers without changing the reported status. Idempotent. Throws RuntimeError. */
  async removeDeadContainers(): Promise<void> {
    if (this.#isTerminalReported) await this.#removeContainers();
  }

  async #removeContainers(): Promise<void> {
    const { runtime, volumes } = this.services;
    if (volumes.unclaimed) await recordVolumeOwner(this.services, this.host.pod);
    const newest = [...this.containers.record.containers.values()].map(({ current }) => current);
    if (volumes.unclaimed?.hasOwner(this.host.uid)) await saveEngineVolumes(runtime, volumes, newest);
    const ids = [...this.containers.record.containers.values()].flatMap(({ current, previous }) => [
      current.id,
      previous?.id ?? '',
    ]);
    await Promise.all(ids.filter(Boolean).map((id) => this.services.runtime.removeContainer(id)));
  }

  /**
   * Removes scratch volumes. Terminated pods are not garbage-collected while there are few of them, so their data would
   * fill the disk.
   */
  #removeScratch(): void {
    if (this.isScratchRemoved) return;
    this.#runTask('folders', async () => {
      if (this.services.volumes.unclaimed) await recordVolumeOwner(this.services, this.host.pod);
      await this.services.volumes.removeScratch(this.host.pod);
      this.isScratchRemoved = true;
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
    this.#runTask(`stop ${state.name}`, () => this.containers.stop(state, this.#secondsLeft));
  }

  /**
   * Runs a termination task. An unavailable runtime is retried without an Event, because the node status already
   * reports it.
   */
  #runTask(key: string, work: () => Promise<void>): void {
    this.tasks.tryRun(`end ${key}`, async () => {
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
