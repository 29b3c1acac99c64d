/** What the agent knows of one pod on its machine: the input of the plan and of the status, both pure. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState, Sandbox } from '../containers/container-runtime.js';
import { type ContainerKind, restartsAfter } from './pod-facts.js';
import { isOfEarlierRound, roundOf } from './restart-rounds.js';
import { runtimeLabels } from './runtime-labels.js';

/** The newest container of a name, and the one before it (`lastState`, `logs --previous`). */
export interface ObservedContainer {
  readonly current: ContainerState;
  readonly previous?: ContainerState;
  /** Monotonic; when its end was seen. */
  readonly exitedMs?: number;
  /** The end's message: the termination file, or the last lines of the log. */
  readonly terminationMessage?: string;
  readonly previousTerminationMessage?: string;
  /** What it was given since it was created, as resizing.ts keeps it. */
  readonly resources?: string;
  /** Why it could not be given what its pod says now. */
  readonly resizeError?: string;
  /** The postStart hook has not returned yet: it counts as not started. */
  readonly starting?: boolean;
}

/** The agent itself ends a running container. */
export interface Doom {
  /** The container's. */
  readonly id: string;
  /** Of the Killing event. */
  readonly message: string;
  /** A probe's own; the pod's where there is none. */
  readonly graceSeconds?: number | undefined;
  /** It starts again whatever its exit code will be. */
  readonly restarts: boolean;
}

/** What a failed probe means for a running container, in the kubelet's words. The plan kills it, as often as that takes. */
export function giveUp(
  { spec }: Pod,
  name: string,
  id: string,
  type: 'Liveness' | 'Startup',
  graceSeconds: number | undefined,
): Doom {
  const why = `failed ${type.toLowerCase()} probe`;
  if (spec.initContainers?.some((one) => one.name === name))
    return { id, message: `Init container ${name} ${why}`, graceSeconds, restarts: true };
  const own = spec.containers.find((one) => one.name === name)?.restartPolicy;
  const restarts = (own ?? spec.restartPolicy) !== 'Never';
  return { id, message: `Container ${name} ${why}${restarts ? ', will be restarted' : ''}`, graceSeconds, restarts };
}

/** Why a container isn't running: becomes `state.waiting`. */
export interface WaitingReason {
  readonly reason: string;
  readonly message?: string;
}

/** What probes have found; undefined where nothing was found yet. */
export interface ProbeFindings {
  /** The startup probe has passed. */
  started(container: string): boolean;
  /** The readiness probe's last result. */
  ready(container: string): boolean;
}

export interface PodObservation {
  readonly sandbox: Sandbox | undefined;
  readonly volumesReady: boolean;
  readonly containers: ReadonlyMap<string, ObservedContainer>;
  readonly waiting: ReadonlyMap<string, WaitingReason>;
  /** By name; of a container that was replaced, it means nothing. */
  readonly doomed: ReadonlyMap<string, Doom>;
  readonly probes: ProbeFindings;
}

/** The container of a name, unless it is history: of an earlier sandbox, or from before all began anew. */
export function currentOf(
  pod: Pod,
  seen: Pick<PodObservation, 'containers' | 'doomed' | 'sandbox'>,
  name: string,
): ContainerState | undefined {
  const observed = seen.containers.get(name);
  if (!observed || !seen.sandbox || isOfEarlierRound(observed, roundOf(pod, seen))) return undefined;
  const attempt = observed.current.labels[runtimeLabels.sandboxAttempt];
  return attempt === undefined || Number(attempt) === seen.sandbox.attempt ? observed.current : undefined;
}

/** Is an ended container to be started once more? */
export function comesAgain(
  pod: Pod,
  seen: PodObservation,
  container: Container,
  kind: ContainerKind,
  { id, exitCode }: ContainerState,
): boolean {
  const doom = seen.doomed.get(container.name);
  return (doom?.id === id && doom.restarts) || restartsAfter(pod, container, kind, exitCode ?? 1);
}

export const isRunning = (observed: Pick<ObservedContainer, 'current'> | undefined): boolean =>
  observed?.current.state === 'running';

/** A container that could not be started counts as ended, so that it is tried again with the next attempt. */
export function normalized(state: ContainerState, nowMs: number): ContainerState {
  if (state.state !== 'created' || !state.error) return state;
  return { ...state, state: 'exited', exitCode: state.exitCode || 128, finishedAtMs: state.finishedAtMs ?? nowMs };
}

/** Where a container that we knew has vanished from the machine. */
export function vanished(state: ContainerState, nowMs: number): ContainerState {
  if (state.state === 'exited') return state;
  return { ...state, state: 'exited', exitCode: 137, error: LOST, finishedAtMs: nowMs };
}

/** The kubelet's words for it. */
export const LOST = 'The container could not be located when the pod was terminated';
