/**
 * Stops the containers of a pod that will run again. The pod keeps its sandbox, address, volumes, configuration and
 * images, and is not ready.
 */
import { PAUSED, pausedContainersOf } from '../../schemas/kinds/pod/paused-containers.js';
import type { ContainerStatus, Pod, PodStatus } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { saveEngineVolumes } from '../../migrations/readers/node-agent/volumes/engine-volumes.js';
import type { PodContainers } from './pod-containers.js';
import { allContainerStatuses, containerNamed, restartsAfter } from './pod-facts.js';
import { nextToStop } from './pod-plan.js';
import type { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';
import type { PodTasks } from './pod-tasks.js';

const KILLED_EXIT_CODE = 137;

export class PodPause {
  /** The IDs of the containers that the pause has stopped, by name. */
  readonly #interrupted = new Map<string, string>();
  #deadlineMs = Number.POSITIVE_INFINITY;
  #message = '';

  constructor(
    private readonly services: PodServices,
    private readonly host: { readonly pod: Pod },
    private readonly containers: PodContainers,
    private readonly tasks: PodTasks,
  ) {}

  /** May be repeated. The deadline can only move earlier. */
  begin(message: string, graceSeconds: number): void {
    this.#message = message;
    this.#deadlineMs = Math.min(this.#deadlineMs, this.services.clock.monotonic() + graceSeconds * 1_000);
    this.containers.record.isPaused = true;
  }

  /** Stops containers in the same order as a termination. Called again after every change. */
  step(): void {
    const { containers, host } = this;
    const { record } = containers;
    const seconds = (this.#deadlineMs - this.services.clock.monotonic()) / 1_000;
    const next = nextToStop(host.pod, record, false);
    for (const state of runningIn(record)) {
      if (canRestart(host.pod, state)) this.#interrupted.set(state.name, state.id);
      if (next.includes(state)) this.tasks.tryRun(`pause ${state.name}`, () => containers.stop(state, seconds));
      else containers.prepareStop(state, seconds);
    }
    for (const [name, id] of this.#interrupted) {
      markInterrupted(record, name, id);
      record.waiting.set(name, { reason: PAUSED, message: this.#message });
    }
  }

  /** Frees the stopped containers' logs and writable layers, which a restart does not reuse. Throws RuntimeError. */
  async removeContainers(): Promise<void> {
    const { runtime, volumes } = this.services;
    for (const [name, id] of this.#interrupted) {
      const { current, previous } = this.containers.record.containers.get(name)!;
      if (current.id !== id || current.state !== 'exited') continue;
      if (volumes.unclaimed?.hasOwner(current.pod.uid)) await saveEngineVolumes(runtime, volumes, [current]);
      if (previous) await runtime.removeContainer(previous.id);
      await runtime.removeContainer(id);
    }
  }

  end(): void {
    const { record, backOff } = this.containers;
    record.isPaused = false;
    for (const name of this.#interrupted.keys()) {
      record.waiting.delete(name);
      backOff.reset(name);
    }
  }
}

/** Whether the restart policies let everything that runs now run a second time. */
export const canPause = (pod: Pod, record: PodRecord): boolean =>
  pod.spec.restartPolicy !== 'Never' &&
  runningIn(record).every((state) => state.kind === 'ephemeral' || canRestart(pod, state));

/** Returns the status of a container that an earlier agent has paused. */
export const findPausedStatus = ({ status }: Pod, name: string): ContainerStatus | undefined =>
  allContainerStatuses(status).find((one) => one.name === name && one.state?.waiting?.reason === PAUSED);

/** Whether `saved` has paused containers, and each has a successor by now. */
export function hasResumed(saved: PodStatus | undefined, readStatus: () => PodStatus): boolean {
  const paused = pausedContainersOf(saved);
  if (paused.length === 0) return false;
  const started = allContainerStatuses(readStatus()).filter(({ containerID }) => containerID);
  return paused.every((old) => started.some((one) => one.name === old.name && one.containerID !== old.containerID));
}

/** Lets the containers that an earlier agent has paused restart, even if they answered SIGTERM with exit code 0. */
export function adoptPaused(pod: Pod, record: PodRecord): void {
  for (const [name, { current }] of record.containers)
    if (findPausedStatus(pod, name)?.containerID?.endsWith(current.id)) markInterrupted(record, name, current.id);
}

function markInterrupted(record: PodRecord, name: string, id: string): void {
  record.killDecisions.set(name, { id, message: `Stopping container ${name}`, shouldRestart: true, isPause: true });
}

const runningIn = ({ containers }: PodRecord): ContainerState[] =>
  [...containers.values()].map(({ current }) => current).filter(({ state }) => state === 'running');

function canRestart(pod: Pod, { name, kind }: ContainerState): boolean {
  const container = containerNamed(pod, name);
  return container !== undefined && restartsAfter(pod, container, kind, KILLED_EXIT_CODE);
}
