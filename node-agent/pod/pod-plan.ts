/** What to do next for a pod that should run: (spec, observed) → actions. Pure and level-based: asked again after each thing that happened. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { type ContainerKind, isSidecar, toldContainers, toldEnd } from './pod-facts.js';
import {
  comesAgain,
  currentOf,
  type Doom,
  isRunning,
  type ObservedContainer,
  type PodObservation,
} from './pod-observation.js';
import { resizingOf } from './resizing.js';
import { isOfEarlierRound, roundOf } from './restart-rounds.js';
import { runtimeLabels } from './runtime-labels.js';

export type PodAction =
  | { readonly kind: 'prepareVolumes' }
  | { readonly kind: 'createSandbox'; readonly attempt: number }
  | {
      readonly kind: 'start';
      readonly container: Container;
      readonly containerKind: ContainerKind;
      readonly attempt: number;
    }
  | { readonly kind: 'resize'; readonly container: Container; readonly id: string }
  | { readonly kind: 'kill'; readonly name: string; readonly doom: Doom };

export interface PodPlan {
  readonly actions: readonly PodAction[];
  /** Nothing more will ever be started: the sidecars may end, and the pod is Succeeded or Failed. */
  readonly finished: boolean;
  /** Containers that wait for their back-off, and the monotonic time at which it ends. */
  readonly backingOff: ReadonlyMap<string, { readonly untilMs: number; readonly delayMs: number }>;
}

/** When an ended container may start again; undefined for now. */
export type WaitOf = (
  name: string,
  exitedMs: number,
) => { readonly untilMs: number; readonly delayMs: number } | undefined;

/** The kubelet says no more. */
const BEGINS_ANEW = 'killing';

type Progress = 'pending' | 'done' | 'failed';

/** Repeatable; answers what is to be done at this moment, whatever was asked before. */
export function planPod(pod: Pod, seen: PodObservation, waitOf: WaitOf): PodPlan {
  const planner = new Planner(pod, seen, waitOf);
  planner.run();
  return planner;
}

class Planner implements PodPlan {
  readonly actions: PodAction[] = [];
  readonly backingOff = new Map<string, { untilMs: number; delayMs: number }>();
  finished = false;
  #isMainStarting = false;

  constructor(
    private readonly pod: Pod,
    private readonly seen: PodObservation,
    private readonly waitOf: WaitOf,
  ) {}

  run(): void {
    const { sandbox } = this.seen;
    const hasNetwork = this.pod.spec.hostNetwork || (sandbox?.ips.length ?? 0) > 0;
    if (!sandbox?.running || !hasNetwork) return this.#withoutSandbox();
    if (!this.seen.volumesReady) {
      this.actions.push({ kind: 'prepareVolumes' });
      return;
    }
    if (this.#beginsAnew()) return;
    this.#ephemeral();
    const initialized = this.#initialize();
    if (initialized === 'failed') this.finished = true;
    if (initialized === 'done') this.#mains();
  }

  /** All containers are to begin anew, and some of the last round still run. */
  #beginsAnew(): boolean {
    const round = roundOf(this.pod, this.seen);
    const old = [...this.seen.containers.values()].filter((one) => isRunning(one) && isOfEarlierRound(one, round));
    for (const { current } of old) this.#kill(current, BEGINS_ANEW, 0);
    return old.length > 0;
  }

  #withoutSandbox(): void {
    const { sandbox, containers } = this.seen;
    if (sandbox && !this.#wantsSandboxAgain()) {
      this.finished = true;
      return;
    }
    const running = [...containers.values()].filter(isRunning);
    if (sandbox && running.length > 0) {
      for (const { current } of running) this.#kill(current, 'Pod sandbox changed, it will be killed and re-created.');
      return;
    }
    if (!this.seen.volumesReady) this.actions.push({ kind: 'prepareVolumes' });
    this.actions.push({ kind: 'createSandbox', attempt: sandbox ? sandbox.attempt + 1 : 0 });
  }

  /** After a sandbox died: is there anything left to run in a new one? Who may not run twice ends with it, whatever containers say of themselves. */
  #wantsSandboxAgain(): boolean {
    const { pod, seen } = this;
    if (seen.containers.size === 0) return true;
    if (pod.spec.restartPolicy === 'Never') return false;
    const hasBegun = pod.spec.containers.some(({ name }) => seen.containers.has(name));
    return !hasBegun || pod.spec.containers.some((container) => !this.#hasDoneItsWork(container));
  }

  #hasDoneItsWork({ name, restartPolicy = this.pod.spec.restartPolicy }: Container): boolean {
    const current = this.seen.containers.get(name)?.current;
    return restartPolicy === 'OnFailure' && current?.state === 'exited' && current.exitCode === 0;
  }

  #ephemeral(): void {
    for (const container of this.pod.spec.ephemeralContainers ?? []) {
      if (this.seen.containers.has(container.name) || toldEnd(this.pod.status, container.name)) continue;
      this.#start(container as Container, 'ephemeral', undefined);
    }
  }

  /** As far as the last one that has begun: of those before it only sidecars matter, and nobody waits for them again. */
  #initialize(): Progress {
    const { pod, seen } = this;
    const { initContainers = [], containers } = pod.spec;
    const current = ({ name }: Container) => currentOf(pod, seen, name);
    const isBeyond = containers.some((container) => {
      const { id, state } = current(container) ?? {};
      return id !== undefined && (state !== 'exited' || seen.doomed.get(container.name)?.id === id);
    });
    const last = isBeyond ? initContainers.length : initContainers.findLastIndex(current);
    for (const [i, container] of initContainers.entries()) {
      const isPast = i < last;
      const progress = isSidecar(container) ? this.#sidecar(container) : isPast ? 'done' : this.#init(container);
      if (progress === 'failed' || (progress === 'pending' && !isPast)) return progress;
    }
    return 'done';
  }

  /** A sidecar lets the next one begin once it has started (its startup probe passed, if it has one). */
  #sidecar(container: Container): Progress {
    const observed = this.seen.containers.get(container.name);
    const current = currentOf(this.pod, this.seen, container.name);
    if (!current || current.state === 'created') this.#start(container, 'init', observed);
    else if (current.state === 'exited') this.#restart(container, 'init', observed!);
    else if (!this.#hasToEnd(container, current) && !observed?.starting && this.seen.probes.started(container.name))
      return 'done';
    return 'pending';
  }

  #init(container: Container): Progress {
    const observed = this.seen.containers.get(container.name);
    const current = currentOf(this.pod, this.seen, container.name);
    if (!current || current.state === 'created') this.#start(container, 'init', observed);
    if (current?.state === 'running') this.#resize(container, current);
    if (current?.state !== 'exited') return 'pending';
    if (current.exitCode === 0) return 'done';
    if (!this.#restartsAfter(container, 'init', current)) return 'failed';
    this.#restart(container, 'init', observed!);
    return 'pending';
  }

  /** One starts after the other, as the kubelet has it: the next may need what a postStart hook prepares. */
  #mains(): void {
    this.#isMainStarting = this.pod.spec.containers.some(({ name }) => this.seen.containers.get(name)?.starting);
    const round = roundOf(this.pod, this.seen);
    let left = 0;
    for (const container of this.pod.spec.containers) {
      const observed = this.seen.containers.get(container.name);
      const current = currentOf(this.pod, this.seen, container.name);
      const isNew = !observed || isOfEarlierRound(observed, round);
      // What has done its work in an earlier sandbox doesn't do it again.
      if (!isNew && observed.current.state === 'exited' && !this.#restartsAfter(container, 'main', observed.current))
        continue;
      if (observed?.current.state === 'exited' && (current || isNew)) this.#restart(container, 'main', observed!);
      else if (!current || current.state === 'created') this.#start(container, 'main', observed);
      else this.#hasToEnd(container, current);
      left++;
    }
    this.finished = left === 0;
  }

  #restart(container: Container, kind: ContainerKind, observed: ObservedContainer): void {
    const wait = this.waitOf(container.name, observed.exitedMs ?? 0);
    if (wait) this.backingOff.set(container.name, wait);
    else this.#start(container, kind, observed);
  }

  #start(container: Container, containerKind: ContainerKind, observed: ObservedContainer | undefined): void {
    if (containerKind === 'main') {
      if (this.#isMainStarting) return;
      this.#isMainStarting = !this.seen.waiting.has(container.name); // One that can't start holds nobody back.
    }
    const current = observed?.current;
    const attempt = current ? current.attempt + (current.state === 'created' ? 0 : 1) : this.#startsTold(container);
    this.actions.push({ kind: 'start', container, containerKind, attempt });
  }

  /** A runtime that has forgotten its containers doesn't make their restarts undone. */
  #startsTold({ name }: Container): number {
    const told = toldContainers(this.pod.status).find((status) => status.name === name);
    return told?.containerID ? told.restartCount + 1 : 0;
  }

  #restartsAfter(container: Container, kind: ContainerKind, state: ContainerState): boolean {
    return comesAgain(this.pod, this.seen, container, kind, state);
  }

  /** Kills a running container that its probes gave up, or whose image is another now. */
  #hasToEnd(container: Container, current: ContainerState): boolean {
    const doom = this.seen.doomed.get(container.name);
    const image = current.labels[runtimeLabels.image];
    if (doom?.id === current.id) this.actions.push({ kind: 'kill', name: current.name, doom });
    else if (image === undefined || image === container.image) return this.#resize(container, current);
    else if (current.kind === 'init') this.#kill(current, `Init container ${container.name} definition changed`);
    else this.#kill(current, `Container ${container.name} definition changed, will be restarted`);
    return true;
  }

  /** Has a running container what its pod says now? It is given that in place, unless its resizePolicy wants a restart for what has changed: then it has to end. */
  #resize(container: Container, current: ContainerState): boolean {
    const resizing = resizingOf(this.pod, container, this.seen.containers.get(container.name));
    if (!resizing) return false;
    const restarts = container.resizePolicy?.some(
      ({ resourceName, restartPolicy }) =>
        restartPolicy === 'RestartContainer' && resizing.changed.includes(resourceName),
    );
    if (restarts) this.#kill(current, `Container ${container.name} resize requires restart`);
    else this.actions.push({ kind: 'resize', container, id: current.id });
    return restarts ?? false;
  }

  #kill({ name, id }: ContainerState, message: string, graceSeconds?: number): void {
    this.actions.push({ kind: 'kill', name, doom: { id, message, graceSeconds, restarts: true } });
  }
}

/** Which containers to stop next, all at once; empty when none runs. The others first, then sidecars in reverse order. */
export function nextToStop(
  pod: Pod,
  seen: { readonly containers: ReadonlyMap<string, Pick<ObservedContainer, 'current'>> },
  finishedNormally: boolean,
): readonly ContainerState[] {
  const sidecars = new Set((pod.spec.initContainers ?? []).filter(isSidecar).map((container) => container.name));
  const running = [...seen.containers.values()].filter(isRunning).map((observed) => observed.current);
  const others = running.filter((state) => !sidecars.has(state.name));
  // A pod that ended by itself keeps nothing waiting: what still runs then are sidecars and ephemeral containers.
  if (others.length > 0) return finishedNormally ? others.filter((state) => state.kind !== 'main') : others;
  const order = (pod.spec.initContainers ?? []).map((container) => container.name);
  const last = running.sort((a, b) => order.indexOf(b.name) - order.indexOf(a.name))[0];
  return last ? [last] : [];
}
