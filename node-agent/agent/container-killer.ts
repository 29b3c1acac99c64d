/** Stops containers: the preStop hook first, counted in the grace period, then TERM, then KILL. The grace may be shortened while it runs. */
import { sleep } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { agentLimits } from './agent-limits.js';
import { type HookServices, runHook } from './hooks.js';
import { containerNamed } from './pod-facts.js';
import type { PodServices } from './pod-services.js';

export interface KillOrder {
  readonly state: ContainerState;
  /** Of the Killing event. */
  readonly message: string;
  /** Monotonic; read again whenever it matters, since it may come nearer. */
  deadlineMs(): number;
  readonly podIP: string;
}

export type KillerServices = HookServices & Pick<PodServices, 'event' | 'logger' | 'isCountedOn'>;

interface Killing {
  readonly order: KillOrder;
  readonly hook: AbortController;
  /** Its preStop hook has ended, however. */
  readonly hookEnded: Promise<void>;
  isInHook: boolean;
  /** TERM may be sent: others that had to end first have. */
  isItsTurn: boolean;
}

export class ContainerKiller {
  readonly #underWay = new SparseMap<string, Killing>();

  constructor(private readonly services: KillerServices) {}

  /** Runs the preStop hook of one whose turn comes later: those of a pod begin together. Repeatable. */
  prepare(pod: Pod, order: KillOrder): void {
    if (!this.#underWay.has(order.state.id)) this.#begin(pod, order);
  }

  /** Resolves when the container has ended. Rejects with RuntimeError. */
  async kill(pod: Pod, order: KillOrder): Promise<void> {
    const { id } = order.state;
    const killing = this.#underWay.get(id) ?? this.#begin(pod, order);
    killing.isItsTurn = true;
    try {
      const askedMs = this.services.clock.monotonic();
      await killing.hookEnded;
      while (this.#awaitsClients(pod, order, askedMs)) await sleep(this.services.clock, agentLimits.clientsLookMs);
      // However late: a sidecar that is told after the others has something to write, too.
      await this.services.runtime.stopContainer(id, this.#secondsLeft(order, agentLimits.graceSecondsMin));
    } finally {
      this.#underWay.delete(id);
    }
  }

  /** An agent may hear of a deletion before its edge and other nodes do, which would send clients to a pod that has ended. Pods on the machine's network share their address. */
  #awaitsClients({ metadata, spec }: Pod, order: KillOrder, askedMs: number): boolean {
    const { clock, isCountedOn } = this.services;
    if (!isCountedOn || metadata.deletionTimestamp === undefined || spec.hostNetwork) return false;
    const waitMaxMs = Math.min(agentLimits.clientsWaitMaxMs, (order.deadlineMs() - askedMs) / 2);
    return clock.monotonic() - askedMs < waitMaxMs && isCountedOn(order.podIP);
  }

  #begin(pod: Pod, order: KillOrder): Killing {
    this.services.event(pod, 'Normal', 'Killing', order.message, order.state.name);
    const hook = new AbortController();
    const hookEnded = this.#preStop(pod, order, hook.signal).then(() => void (killing.isInHook = false));
    const killing: Killing = { order, hook, hookEnded, isInHook: true, isItsTurn: false };
    this.#underWay.set(order.state.id, killing);
    return killing;
  }

  /** The deadline has come nearer. */
  hurry(): void {
    for (const { order, hook, isInHook, isItsTurn } of this.#underWay.values()) {
      const left = this.#secondsLeft(order, 0);
      if (left <= agentLimits.graceSecondsMin) hook.abort(new Error('the grace period was shortened'));
      if (!isItsTurn || (isInHook && !hook.signal.aborted)) continue; // TERM follows the hook, with what is left then.
      this.services.runtime.stopContainer(order.state.id, left).catch(() => undefined); // The first call reports the outcome.
    }
  }

  #secondsLeft(order: KillOrder, min: number): number {
    const left = Math.ceil((order.deadlineMs() - this.services.clock.monotonic()) / 1_000);
    return Math.max(left, min, 0);
  }

  async #preStop(pod: Pod, order: KillOrder, signal: AbortSignal): Promise<void> {
    const container = containerNamed(pod, order.state.name);
    const handler = container?.lifecycle?.preStop;
    if (!container || !handler) return;
    const leftMs = order.deadlineMs() - this.services.clock.monotonic();
    if (leftMs <= 0) return;
    const late = new AbortController();
    const timer = this.services.clock.after(leftMs, () => late.abort(new Error('the grace period ended')));
    try {
      const warn = (reason: string, message: string) => this.services.event(pod, 'Warning', reason, message);
      const target = { container, id: order.state.id, podIP: order.podIP, warn };
      await runHook(this.services, handler, target, leftMs, AbortSignal.any([signal, late.signal]));
    } catch (error) {
      if (!signal.aborted && !late.signal.aborted) {
        this.services.event(pod, 'Warning', 'FailedPreStopHook', 'PreStopHook failed', container.name);
        this.services.logger.debug({ pod: pod.metadata.name, error: (error as Error).message }, 'preStop failed');
      }
    } finally {
      timer.cancel();
    }
  }
}
