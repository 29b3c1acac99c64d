/** Computes one pod's status from the observed containers and the agent's decisions about the pod. */
import { parseTime } from '../../schemas/meta/time.js';
import type { Pod, PodStatus } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { withDeviceHealth } from './device-health.js';
import type { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';
import { podStatus, type PodVerdict, rejectedStatus } from './pod-status.js';

export interface PodWithStatus {
  readonly pod: Pod;
  /** The pod is terminating, so nothing more is started. */
  readonly terminating: boolean;
  readonly hasFinished: boolean;
  readonly stopped: boolean;
}

export class CurrentStatus {
  /** Why the node cannot run the pod. */
  rejection: PodVerdict | undefined;
  /** Why the pod is being terminated before its containers have exited. */
  verdict: PodVerdict | undefined;
  /** Why a requested resize has not been applied. */
  pendingResize: PodVerdict | undefined;
  readonly startedAtMs: number;
  #newest: PodStatus | undefined;
  /** The final status of a pod that had terminated before this agent received it. It never changes. */
  #final: PodStatus | undefined;

  constructor(
    private readonly services: PodServices,
    private readonly host: PodWithStatus,
    private readonly record: PodRecord,
  ) {
    const { startTime } = host.pod.status ?? {};
    const started = startTime ? parseTime(startTime as string) : Number.NaN;
    this.startedAtMs = Number.isNaN(started) ? services.clock.now() : started;
  }

  /** Whether the most recently computed status has a terminal phase. */
  get isTerminal(): boolean {
    return isTerminalPhase(this.#newest?.phase);
  }

  /** Records that the pod was already terminal when the agent received it. */
  initTerminal(status: PodStatus): void {
    this.#newest = this.#final = status;
  }

  /** Records that the API reports the pod as terminal. Containers left by an earlier agent must be stopped. */
  markTerminal(status: PodStatus): void {
    this.#final = status;
    this.verdict = { reason: status.reason ?? '', message: status.message ?? '' };
  }

  /** Returns the same object as long as nothing has changed. */
  get(): PodStatus {
    const { clock, machine } = this.services;
    const { pod, terminating, hasFinished, stopped } = this.host;
    if (this.#final) return this.#final;
    if (this.rejection) return (this.#newest ??= rejectedStatus(pod, this.rejection, clock.now()));
    const before = this.#newest ?? pod.status;
    const status = podStatus(pod, this.record, before, {
      runtimeName: machine.runtimeName,
      hasRecursiveReadOnly: machine.hasRecursiveReadOnly,
      hostIPs: machine.hostIPs,
      nowMs: clock.now(),
      startedAtMs: this.startedAtMs,
      terminating: terminating && !hasFinished,
      stopped,
      faults: this.services.faults?.active()?.listedFor(pod.metadata.uid),
      hasLostContainers: machine.hasLostContainers?.(this.record.sandbox?.ips ?? []) ?? false,
      ...(this.verdict ? { verdict: this.verdict } : {}),
      ...(this.pendingResize ? { pendingResize: this.pendingResize } : {}),
    });
    return (this.#newest = withDeviceHealth(this.services, pod, status, before));
  }
}
