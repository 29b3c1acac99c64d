/**
 * Supports pods that restart all containers when one exits with a matching rule (KEP-5532). Each such restart begins a
 * new round, and containers of earlier rounds are obsolete. Pure.
 */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { containerNamed, restartRule } from './pod-facts.js';
import type { ObservedContainer, PodObservation } from './pod-observation.js';
import { runtimeLabels } from './runtime-labels.js';

const RESTART_ALL = 'RestartAllContainers';

/** Whether any container has such a rule. Few pods do, and the others skip the remaining checks. */
export const mayRestartAll = ({ spec }: Pod): boolean =>
  [...(spec.initContainers ?? []), ...spec.containers].some(hasRule);

const hasRule = ({ restartPolicyRules }: Container): boolean =>
  restartPolicyRules?.some(({ action }) => action === RESTART_ALL) ?? false;

const roundIn = ({ labels }: ContainerState): number => Number(labels[runtimeLabels.round] ?? 0);

type Seen = Pick<PodObservation, 'containers' | 'killDecisions' | 'waiting'>;

/** Returns the round of the containers that are running or about to start. */
export function roundOf(pod: Pod, seen: Seen): number {
  if (!mayRestartAll(pod)) return 0;
  const [round, isOver] = lastRound(pod, seen);
  return isOver ? round + 1 : round;
}

/** Whether a container has triggered a restart of all containers and none has started since. */
export const isRestartingAll = (pod: Pod, seen: Seen): boolean => mayRestartAll(pod) && lastRound(pod, seen)[1];

function lastRound(pod: Pod, seen: Seen): [round: number, isOver: boolean] {
  const { containers, killDecisions } = seen;
  const all = [...containers.values()].map(({ current }) => current).filter(({ kind }) => kind !== 'ephemeral');
  const round = Math.max(0, ...all.map(roundIn));
  // A container that the agent killed restarts alone.
  const hasEnded = (state: ContainerState) =>
    roundIn(state) === round && state.state === 'exited' && killDecisions.get(state.name)?.id !== state.id;
  const triggers = all.filter((state) => hasEnded(state) && endsRound(pod, state));
  return [round, triggers.some(({ kind }) => kind !== 'main' || !isRoundStarting(pod, seen, round))];
}

/**
 * Whether a main container has neither started nor failed to start in this round. Like the kubelet, the agent tries
 * them all before it acts on an exit. Otherwise a container that exits at once would keep the later ones from running.
 */
export function isRoundStarting(pod: Pod, { containers, waiting }: Seen, round: number): boolean {
  const hasStarted = (state: ContainerState | undefined) =>
    state !== undefined && state.state !== 'created' && roundIn(state) === round;
  return pod.spec.containers.some(({ name }) => !hasStarted(containers.get(name)?.current) && !waiting.has(name));
}

function endsRound(pod: Pod, { name, exitCode = 1 }: ContainerState): boolean {
  const container = containerNamed(pod, name);
  return container !== undefined && restartRule(container, exitCode) === RESTART_ALL;
}

export const isOfEarlierRound = (observed: ObservedContainer | undefined, round: number): boolean =>
  observed !== undefined && observed.current.kind !== 'ephemeral' && roundIn(observed.current) < round;
