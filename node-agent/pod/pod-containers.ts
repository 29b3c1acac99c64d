/** Starts, observes, probes and stops the containers of one pod. The pod worker decides what is done when. */
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../schemas/meta/object.js';
import { SparseMap, SparseSet } from '../../schemas/meta/sparse.js';
import { parseTime } from '../../schemas/meta/time.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { type EarlierFindings, PodProbes } from '../probes/pod-probes.js';
import type { ProbeCount } from '../probes/probe-counts.js';
import type { PodTasks } from './pod-tasks.js';
import { ContainerKiller, type KillRequest } from './container-killer.js';
import { resourcesOf } from './container-spec.js';
import { createContainer, type StartRequest, startContainer } from './container-starter.js';
import { ContainerConfigError } from './environment.js';
import { goDuration } from '../../schemas/go/format-duration.js';
import { type Handler, hookFailure, runHook } from './hooks.js';
import { withHealthcheck } from './healthcheck-label.js';
import {
  containerNamed,
  type ContainerKind,
  graceSecondsOf,
  namesOfContainers,
  podText,
  allContainerStatuses,
} from './pod-facts.js';
import { currentOf, type KillDecision, killForFailedProbe } from './pod-observation.js';
import { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';
import { resourcesText } from './resizing.js';
import { roundOf } from './restart-rounds.js';
import { DOCKER_DELAYS, isCorrected, RestartBackOff } from './restart-back-off.js';
import { StartError } from './start-error.js';
import { terminationMessage } from './termination-message.js';
import { awaitsAttach, untilAttached } from './await-attach.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { HEALTHY_RUN_MS } from '../../schemas/stacks/pod-settings.js';

/** The pod worker that owns the containers. */
export interface ContainersHost {
  readonly pod: Pod;
  /** The pod is terminating, so nothing more is started. */
  readonly terminating: boolean;
  readonly closed: boolean;
  /** The monotonic time by which everything must have stopped. Undefined unless the pod is terminating. */
  readonly deadlineMs: number | undefined;
  wake(): void;
}

export class PodContainers {
  readonly record: PodRecord;
  readonly backOff = new RestartBackOff();
  readonly #isOfStack: boolean;
  readonly #probes: PodProbes;
  readonly #killer: ContainerKiller;
  readonly #host: ContainersHost;
  readonly #tasks: PodTasks;
  readonly #reportedBackOff = new SparseMap<string, number>();
  /** Containers that are still waiting for their image. Termination does not wait for them. */
  readonly #pulling = new SparseSet<string>();
  readonly #hooks = new AbortController();

  constructor(
    private readonly services: PodServices,
    host: ContainersHost,
    tasks: PodTasks,
  ) {
    this.#host = host;
    this.#isOfStack = stackOf(host.pod) !== undefined;
    this.#tasks = tasks;
    this.#killer = new ContainerKiller(services);
    const { runtime, transport, slots, faults, clock, random } = services;
    this.#probes = new PodProbes({
      runtime,
      transport,
      slots,
      faults,
      clock,
      random,
      skipsDelays: services.machine.skipsProbeDelays,
      recordEvent: (name, reason, message) => services.event(host.pod, 'Warning', reason, message, name),
      onChange: () => host.wake(),
      onDead: (name, id, type, graceSeconds) => {
        this.record.killDecisions.set(name, killForFailedProbe(host.pod, name, id, type, graceSeconds));
        host.wake();
      },
    });
    this.record = new PodRecord(clock, this.#probes);
  }

  get probeCounts(): Iterable<ProbeCount> {
    return this.#probes.counts;
  }

  suspendProbes(): () => void {
    return this.#probes.suspend();
  }

  /** The number of containers that are waiting for an image. */
  get pulling(): number {
    return this.#pulling.size;
  }

  /** Whether a backup or a fault freezes the pod. */
  get defersStarts(): boolean {
    return this.#probes.isSuspended || this.#hasFreezeFault;
  }

  get #hasFreezeFault(): boolean {
    return this.services.faults?.active()?.defersStarts(this.#host.pod.metadata.uid) === true;
  }

  get isStartingOrStopping(): boolean {
    const isBusy = (name: string) => this.#tasks.isBusy(`container ${name}`) && !this.#pulling.has(name);
    return namesOfContainers(this.#host.pod).some(isBusy);
  }

  /** Called when the pod starts terminating. Only readiness probes continue, and postStart hooks are aborted. */
  terminate(): void {
    this.#probes.terminate();
    this.#hooks.abort(new Error('the pod is terminating'));
  }

  /** Applies a shortened grace period. */
  shortenGracePeriod(): void {
    this.#killer.shortenGracePeriod();
  }

  close(): void {
    this.#probes.stop();
  }

  get podIP(): string {
    const { pod } = this.#host;
    return (pod.spec.hostNetwork ? this.services.machine.hostIPs[0] : this.record.sandbox?.ips[0]) ?? '';
  }

  /** Returns when an exited container may restart, or undefined if it may restart now. */
  restartWait(name: string, exitedMs: number, nowMs: number): ReturnType<RestartBackOff['waitAfter']> {
    const { startedAtMs, finishedAtMs = 0 } = this.record.containers.get(name)?.current ?? {};
    if (this.#isOfStack && startedAtMs && finishedAtMs - startedAtMs >= HEALTHY_RUN_MS) this.backOff.reset(name);
    return this.backOff.waitAfter(name, exitedMs, nowMs);
  }

  async start(container: Container, kind: ContainerKind, attempt: number): Promise<void> {
    const { name } = container;
    const sandbox = this.record.sandbox!;
    const known = this.record.containers.get(name);
    if (known?.exitedMs !== undefined)
      this.backOff.next(
        name,
        known.exitedMs,
        this.services.clock.monotonic(),
        this.#isOfStack ? DOCKER_DELAYS : undefined,
      );
    const { volumePaths } = this.record;
    const wanted = () => {
      this.#pulling.delete(name);
      return !this.#host.terminating && !this.#host.closed && !this.record.isPaused && !this.#hasFreezeFault;
    };
    const order: StartRequest = {
      pod: this.#host.pod,
      container,
      kind,
      attempt,
      round: roundOf(this.#host.pod, this.record),
      sandbox,
      targetId: () => this.#targetOf(container),
      volumePaths,
      backOff: this.backOff,
      previous: known?.current,
      wanted,
    };
    this.#pulling.add(name);
    try {
      // A resize may have caused this restart, and a container cannot have more than its pod.
      if (known && (order.pod.metadata.generation ?? 1) > 1)
        await this.services.applyPodCgroups(order.pod.metadata.uid);
      const id = await createContainer(this.services, order);
      if (id === undefined) return;
      const isAbandoned = awaitsAttach(this.services, order) && !(await untilAttached(this.services, order, id));
      if (isAbandoned || this.#host.terminating) return this.services.runtime.removeContainer(id);
      await this.#startCreated(order, id);
    } catch (error) {
      if (!(error instanceof StartError)) throw error;
      if (!this.#host.terminating) this.#handleStartFailure(container, error);
    } finally {
      this.#pulling.delete(name);
    }
  }

  /**
   * Throws ContainerConfigError while the target is not running, because a debug container could not see its processes.
   */
  #targetOf({ targetContainerName }: Container & { targetContainerName?: string }): string | undefined {
    if (!targetContainerName) return undefined;
    const target = this.record.containers.get(targetContainerName)?.current;
    if (target?.state === 'running') return target.id;
    throw new ContainerConfigError(`unable to find target container ${targetContainerName}`);
  }

  async #startCreated(order: StartRequest, id: string): Promise<void> {
    const { name, lifecycle } = order.container;
    if (lifecycle?.postStart) this.record.setStarting(name, true);
    const mustSettle = this.#isOfStack && order.kind === 'main' && !order.container.readinessProbe;
    if (mustSettle) this.record.unsettled.set(name, { id });
    try {
      const failure = await startContainer(this.services, order, id).catch((error: Error) => error);
      if (mustSettle) this.record.unsettled.set(name, { id, startedMs: this.services.clock.monotonic() });
      await this.inspect(id, name, failure?.message);
      // The container may be running although the response was lost.
      if (failure && this.record.byId(id)?.current.state !== 'running') throw failure;
      this.record.waiting.delete(name);
      this.#reportedBackOff.delete(name);
      if (lifecycle?.postStart) await this.#runPostStart(order.container, lifecycle.postStart, id);
    } finally {
      this.record.setStarting(name, false);
    }
    if (!this.#host.terminating) this.#probe(name);
  }

  async #runPostStart(container: Container, hook: Handler, id: string): Promise<void> {
    const { name } = container;
    try {
      const warn = (reason: string, message: string) => this.services.event(this.#host.pod, 'Warning', reason, message);
      const target = { container, id, podIP: this.podIP, warn };
      await runHook(this.services, hook, target, undefined, this.#hooks.signal);
    } catch (error) {
      if (this.#host.terminating) return;
      this.services.event(this.#host.pod, 'Warning', 'FailedPostStartHook', 'PostStartHook failed', name);
      await this.stopContainer(name, { id, message: 'FailedPostStartHook', shouldRestart: false });
      const message = hookFailure(this.#host.pod, container, hook, error as Error);
      throw new StartError('PostStartHookError', message, undefined);
    }
  }

  #handleStartFailure(container: Container, error: StartError): void {
    const { name } = container;
    this.record.waiting.set(name, { reason: error.reason, message: error.message });
    this.services.event(this.#host.pod, 'Warning', 'Failed', `Error: ${eventTextOf(error)}`, name);
    if (error.retryMs === undefined) return;
    const untilMs = this.services.clock.monotonic() + error.retryMs;
    this.#tasks.hold(`container ${name}`, untilMs);
  }

  reportBackoff(name: string, { untilMs, delayMs }: { untilMs: number; delayMs: number }): void {
    this.#tasks.wakeAt(untilMs);
    const text = podText(this.#host.pod);
    const message = `back-off ${goDuration(delayMs)} restarting failed container=${name} pod=${text}`;
    this.record.waiting.set(name, { reason: 'CrashLoopBackOff', message });
    if (this.#reportedBackOff.get(name) === untilMs) return;
    this.#reportedBackOff.set(name, untilMs);
    this.services.event(
      this.#host.pod,
      'Warning',
      'BackOff',
      `Back-off restarting failed container ${name} in pod ${text}`,
      name,
    );
  }

  /** Resets the backoff of containers whose spec has been corrected. */
  resetBackoffIfCorrected(before: Pod, pod: Pod): void {
    for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
      const earlier = containerNamed(before, container.name);
      if (earlier && isCorrected(earlier, container)) this.backOff.reset(container.name);
    }
  }

  async #kill(id: string, name: string, message: string, graceSeconds?: number): Promise<void> {
    const state = this.record.byId(id)?.current;
    if (state?.state !== 'running') return;
    const own = this.services.clock.monotonic() + (graceSeconds ?? graceSecondsOf(this.#host.pod)) * 1_000;
    const deadlineMs = () => Math.min(own, this.#host.deadlineMs ?? Number.POSITIVE_INFINITY);
    await this.#killer.kill(this.#host.pod, { state, message, deadlineMs, podIP: this.podIP });
    await this.inspect(id, name);
  }

  /** Applies the pod's current resources to a running container. Idempotent. */
  async resize(container: Container, id: string): Promise<void> {
    const { runtime, machine } = this.services;
    const applyPodCgroup = () => this.services.applyPodCgroups(this.#host.pod.metadata.uid);
    await applyPodCgroup(); // Update the pod's cgroup first: a container cannot have more than its pod.
    try {
      await runtime.updateResources(id, resourcesOf(this.#host.pod, container, machine.memoryBytes));
      await applyPodCgroup(); // systemd clears memory.oom.group when it changes a container's limits.
      this.record.setResized(id, { resources: resourcesText(this.#host.pod, container) });
    } catch (error) {
      this.record.setResized(id, { resizeError: (error as Error).message });
      throw error;
    }
  }

  /** Marks a container for killing and kills it. */
  stopContainer(name: string, kill: KillDecision): Promise<void> {
    this.record.killDecisions.set(name, kill);
    return this.#kill(kill.id, name, kill.message, kill.graceSeconds);
  }

  async inspect(id: string, name: string, startError?: string): Promise<void> {
    const { runtime } = this.services;
    const state = await runtime.container(id);
    if (!state) this.record.markLost(name);
    else
      await this.#observe(
        startError && state.state === 'created' ? { ...state, error: state.error || startError } : state,
      );
    this.#host.wake();
  }

  async #observe(state: ContainerState): Promise<void> {
    const container = containerNamed(this.#host.pod, state.name);
    const ended = state.state === 'exited';
    const message =
      ended && container ? await terminationMessage(this.services, this.#host.pod, container, state) : undefined;
    const wasExited = this.record.byId(state.id)?.current.state === 'exited';
    const stale = this.record.observe(state, message);
    const current = this.record.byId(state.id)?.current;
    if (current?.state === 'exited' && !wasExited) this.services.workMetrics?.containerExited(this.#host.pod, current);
    // On failure, the pod's cleanup removes it.
    if (stale) void this.services.runtime.removeContainer(stale).catch(() => undefined);
    if (ended) this.#probes.remove(state.name);
    if (!this.#host.terminating) this.#probe(state.name);
  }

  /**
   * Starts probing a container unless it is already probed. As in the kubelet, probes start only after the postStart
   * hook has returned.
   */
  #probe(name: string, status = this.#host.pod.status): void {
    const observed = this.record.containers.get(name);
    const container = containerNamed(this.#host.pod, name);
    const current = currentOf(this.#host.pod, this.record, name);
    if (container && current?.state === 'running' && !observed?.starting)
      this.#probes.add(
        this.#host.pod,
        withHealthcheck(this.#host.pod, container, current),
        current,
        this.podIP,
        earlierProbeResults(current, status),
      );
  }

  /** Adopts containers that an earlier agent started. */
  adopt(containers: readonly ContainerState[]): void {
    for (const state of [...containers].sort((a, b) => a.attempt - b.attempt)) {
      const stale = this.record.observe(state, this.#reportedMessage(state));
      // On failure, the pod's cleanup removes it.
      if (stale) void this.services.runtime.removeContainer(stale).catch(() => undefined);
    }
    for (const [name, { current }] of this.record.containers) {
      if (current.state === 'exited') this.#tasks.run(`inspect ${current.id}`, () => this.inspect(current.id, name));
      else this.#probe(name);
    }
  }

  /** Applies the status stored in the API, which may hold probe results from before this agent started. */
  observeStatus(status: PodStatus | undefined): void {
    if (this.#probes.isWaiting) for (const name of this.record.containers.keys()) this.#probe(name, status);
  }

  /** Returns the container's termination message from the status stored in the API. */
  #reportedMessage({ id }: ContainerState): string | undefined {
    const terminations = this.#reportedStatuses().flatMap(({ state, lastState }) => [
      state?.terminated,
      lastState?.terminated,
    ]);
    return terminations.find((end) => end?.containerID?.endsWith(id))?.message;
  }

  #reportedStatuses(): readonly ContainerStatus[] {
    return allContainerStatuses(this.#host.pod.status);
  }

  /** Starts the preStop hook of a container that must keep running until others have exited. Idempotent. */
  prepareStop(state: ContainerState, seconds: number): void {
    this.#killer.prepare(this.#host.pod, this.#killRequest(state, seconds));
  }

  async stop(state: ContainerState, seconds: number): Promise<void> {
    await this.#killer.kill(this.#host.pod, this.#killRequest(state, seconds));
    await this.inspect(state.id, state.name);
  }

  #killRequest(state: ContainerState, seconds: number): KillRequest {
    const latest = this.services.clock.monotonic() + seconds * 1_000;
    const deadlineMs = () => Math.max(Math.min(latest, this.#host.deadlineMs ?? latest), 0);
    return { state, message: `Stopping container ${state.name}`, deadlineMs, podIP: this.podIP };
  }
}

/** Returns the probe results stored in the API for a container that an earlier agent started. */
function earlierProbeResults({ id }: ContainerState, status: PodStatus | undefined): EarlierFindings | undefined {
  const reported = allContainerStatuses(status).find(({ containerID }) => containerID?.endsWith(id));
  if (!reported) return undefined;
  const since = conditionOf(status?.conditions, 'ContainersReady')?.lastTransitionTime;
  return { started: reported.started ?? false, ready: reported.ready, sinceMs: since ? parseTime(since) : 0 };
}

/** The Failed event shows the reason for image errors and the message for all others. */
const eventTextOf = (error: StartError): string => (/Image/.test(error.reason) ? error.reason : error.message);
