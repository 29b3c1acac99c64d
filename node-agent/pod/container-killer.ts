/**
 * Stops containers: runs the preStop hook, which counts against the grace period, then sends SIGTERM, then SIGKILL. The
 * grace period may be shortened meanwhile.
 */
import { sleep } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import { type HookServices, runHook } from './hooks.js';
import { containerNamed } from './pod-facts.js';
import type { PodServices } from './pod-services.js';

export interface KillRequest {
  readonly state: ContainerState;
  /** The message of the Killing event. */
  readonly message: string;
  /** The monotonic deadline. It is a function because the deadline can move earlier. */
  deadlineMs(): number;
  readonly podIP: string;
}

export type KillerServices = HookServices & Pick<PodServices, 'event' | 'logger' | 'isStillRouted' | 'faults'>;

interface PendingKill {
  readonly order: KillRequest;
  readonly hook: AbortController;
  /** Resolves when the preStop hook has finished, successfully or not. */
  readonly hookFinished: Promise<void>;
  isInHook: boolean;
  /** SIGTERM may be sent: the containers that must stop first have exited. */
  maySignal: boolean;
}

export class ContainerKiller {
  readonly #pending = new SparseMap<string, PendingKill>();

  constructor(private readonly services: KillerServices) {}

  /**
   * Starts the preStop hook of a container that will be killed later, so that all hooks of a pod start together.
   * Idempotent.
   */
  prepare(pod: Pod, order: KillRequest): void {
    if (!this.#pending.has(order.state.id)) this.#begin(pod, order);
  }

  /** Resolves when the container has exited. Rejects with RuntimeError. */
  async kill(pod: Pod, order: KillRequest): Promise<void> {
    const { id } = order.state;
    const killing = this.#pending.get(id) ?? this.#begin(pod, order);
    killing.maySignal = true;
    try {
      const requestedMs = this.services.clock.monotonic();
      await killing.hookFinished;
      while (this.#shouldWaitForDrain(pod, order, requestedMs))
        await sleep(this.services.clock, agentLimits.clientsPollMs);
      // Grant the minimum grace even past the deadline: a sidecar that is stopped last may still need to flush.
      await this.services.runtime.stopContainer(id, this.#secondsLeft(order, agentLimits.graceSecondsMin));
    } finally {
      this.#pending.delete(id);
    }
  }

  /**
   * Whether to delay SIGTERM. An agent may learn of a deletion before its ingress proxy and other nodes do, and they
   * would then send clients to a stopped pod. Host-network pods are exempt because they share their IP address.
   */
  #shouldWaitForDrain({ metadata, spec }: Pod, order: KillRequest, requestedMs: number): boolean {
    const { clock, isStillRouted } = this.services;
    if (!isStillRouted || metadata.deletionTimestamp === undefined || spec.hostNetwork) return false;
    const waitMaxMs = Math.min(agentLimits.clientsWaitMaxMs, (order.deadlineMs() - requestedMs) / 2);
    return clock.monotonic() - requestedMs < waitMaxMs && isStillRouted(order.podIP);
  }

  #begin(pod: Pod, order: KillRequest): PendingKill {
    this.services.faults?.active()?.thaw(pod.metadata.uid);
    this.services.event(pod, 'Normal', 'Killing', order.message, order.state.name);
    const hook = new AbortController();
    const hookFinished = this.#preStop(pod, order, hook).then(() => void (killing.isInHook = false));
    const killing: PendingKill = { order, hook, hookFinished, isInHook: true, maySignal: false };
    this.#pending.set(order.state.id, killing);
    return killing;
  }

  /** Applies a shortened grace period to the containers that are being stopped. */
  shortenGracePeriod(): void {
    for (const { order, hook, isInHook, maySignal } of this.#pending.values()) {
      const left = this.#secondsLeft(order, 0);
      if (left <= agentLimits.graceSecondsMin) hook.abort(new Error('the grace period was shortened'));
      // SIGTERM follows the hook, with the time left then.
      if (!maySignal || (isInHook && !hook.signal.aborted)) continue;
      // The first call reports the outcome.
      this.services.runtime.stopContainer(order.state.id, left).catch(() => undefined);
    }
  }

  #secondsLeft(order: KillRequest, min: number): number {
    const left = Math.ceil((order.deadlineMs() - this.services.clock.monotonic()) / 1_000);
    return Math.max(left, min, 0);
  }

  async #preStop(pod: Pod, order: KillRequest, hook: AbortController): Promise<void> {
    const container = containerNamed(pod, order.state.name);
    const handler = container?.lifecycle?.preStop;
    if (!container || !handler) return;
    const leftMs = order.deadlineMs() - this.services.clock.monotonic();
    if (leftMs <= 0) return;
    // Not `AbortSignal.any`: Node.js keeps its listeners until it aborts, which a killed agent's timer never causes.
    const timer = this.services.clock.after(leftMs, () => hook.abort(new Error('the grace period expired')));
    try {
      const warn = (reason: string, message: string) => this.services.event(pod, 'Warning', reason, message);
      const target = { container, id: order.state.id, podIP: order.podIP, warn };
      await runHook(this.services, handler, target, leftMs, hook.signal);
    } catch (error) {
      if (!hook.signal.aborted) {
        this.services.event(pod, 'Warning', 'FailedPreStopHook', 'PreStopHook failed', container.name);
        this.services.logger.debug({ pod: pod.metadata.name, error: (error as Error).message }, 'preStop hook failed');
      }
    } finally {
      timer.cancel();
    }
  }
}
