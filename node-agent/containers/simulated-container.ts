/** The behavior and output of a simulated container, as configured by its labels. Pure. */
import { parseDurationMs } from '../../schemas/go/duration.js';
import { controllerOf, type Pod } from '../../schemas/meta/object.js';
import type { ContainerSpec } from './container-runtime.js';

/** Pod annotations with this prefix are copied to its containers as labels. */
export const SIMULATED_PREFIX = 'simulated.troupe.dev/';

export interface SimulatedBehaviour {
  readonly startDelayMs: number | undefined;
  readonly stopDelayMs: number | undefined;
  /** If undefined, the container runs until it is stopped. */
  readonly exitAfterMs: number | undefined;
  /** Its exit with 0 means that its work is done. This includes a Job's container with `exit-after: never`. */
  readonly runsToCompletion: boolean;
  readonly exitCode: number;
  readonly neverReady: boolean;
  /** The node's ports at which a never-ready hostNetwork pod fails its probes. */
  readonly unreadyHostPorts: readonly number[];
  readonly startError: string | undefined;
}

/**
 * Reads the labels
 * `simulated.troupe.dev/{start-delay,stop-delay,exit-after,exit-code,init-exit-code,never-ready,start-error}`. Init
 * containers and the containers of Jobs exit by themselves.
 */
export function behaviourOf(spec: ContainerSpec, initMs: number): SimulatedBehaviour {
  const label = (name: string) => spec.labels[SIMULATED_PREFIX + name];
  const terminates = spec.kind === 'init' && spec.labels[SIDECAR_LABEL] !== 'true';
  const lifetimeMs = spec.kind === 'main' ? durationOf(label('exit-after') ?? defaultLifetime(spec)) : undefined;
  const exitAfterMs = terminates ? initMs : lifetimeMs;
  return {
    startDelayMs: durationOf(label('start-delay')),
    stopDelayMs: durationOf(label('stop-delay')),
    exitAfterMs,
    runsToCompletion: exitAfterMs !== undefined || (spec.kind === 'main' && spec.labels[JOB_LABEL] === 'true'),
    exitCode: Number(label(terminates ? 'init-exit-code' : 'exit-code') ?? 0),
    neverReady: label('never-ready') === 'true',
    unreadyHostPorts: spec.labels[UNREADY_PORTS_LABEL]?.split(',').map(Number) ?? [],
    startError: label('start-error'),
  };
}

/** Marks restartable init containers, which do not exit by themselves. */
const SIDECAR_LABEL = 'io.troupe.sidecar';
const UNREADY_PORTS_LABEL = 'io.troupe.unready-ports';
/** Marks the containers of pods that run to completion. */
const JOB_LABEL = 'io.troupe.job';

const defaultLifetime = ({ labels }: ContainerSpec): string | undefined =>
  labels[JOB_LABEL] === 'true' ? '1s' : undefined;

/** Returns the labels that the agent sets on a container for `behaviourOf`. */
export function simulatedLabels(pod: Pod, isSidecar: boolean): Readonly<Record<string, string>> {
  const annotation = Object.entries(pod.metadata.annotations ?? {}).filter(([name]) =>
    name.startsWith(SIMULATED_PREFIX),
  );
  const isNeverReady = pod.metadata.annotations?.[`${SIMULATED_PREFIX}never-ready`] === 'true';
  return {
    ...Object.fromEntries(annotation),
    ...(isSidecar && { [SIDECAR_LABEL]: 'true' }),
    ...(runsToCompletion(pod) && { [JOB_LABEL]: 'true' }),
    ...(isNeverReady && pod.spec.hostNetwork && { [UNREADY_PORTS_LABEL]: portsOf(pod).join(',') }),
  };
}

/** Helm waits for the pods of its hooks and tests to succeed. */
const runsToCompletion = (pod: Pod): boolean =>
  controllerOf(pod)?.kind === 'Job' ||
  (pod.metadata.annotations?.['helm.sh/hook'] !== undefined && pod.spec.restartPolicy !== 'Always');

/** The ports that a pod declares, and those that its probes name by number. */
function portsOf({ spec }: Pod): readonly number[] {
  return [...spec.containers, ...(spec.initContainers ?? [])].flatMap((container) => {
    const probes = [container.startupProbe, container.readinessProbe, container.livenessProbe];
    const probed = probes.map((probe) => (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port);
    const declared = (container.ports ?? []).map(({ containerPort }) => containerPort);
    return [...declared, ...probed.filter((port) => typeof port === 'number')];
  });
}

const durationOf = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : parseDurationMs(text);

/** Simulates a few commands that users and probes commonly run. Any other command succeeds and echoes itself. */
export function simulatedExec(
  spec: ContainerSpec,
  neverReady: boolean,
  command: readonly string[],
): { exitCode: number; output: string } {
  const words = command[0]?.endsWith('sh') && command[1] === '-c' ? (command[2] ?? '').split(/\s+/) : [...command];
  const name = (words[0] ?? '').split('/').at(-1);
  if (name === 'false' || neverReady) return { exitCode: 1, output: '' };
  if (name === 'exit') return { exitCode: Number(words[1] ?? 0) & 255, output: '' };
  if (name === 'true' || name === 'sleep' || name === ':') return { exitCode: 0, output: '' };
  if (name === 'echo') return { exitCode: 0, output: `${words.slice(1).join(' ').replace(/["']/g, '')}\n` };
  if (name === 'hostname') return { exitCode: 0, output: `${spec.pod.name}\n` };
  if (words[1] === '/sys/fs/cgroup/memory.max')
    return { exitCode: 0, output: `${spec.resources.memoryBytes ?? 'max'}\n` };
  if (name === 'env')
    return { exitCode: 0, output: spec.env.map((variable) => `${variable.name}=${variable.value}\n`).join('') };
  return { exitCode: 0, output: `simulated: ${command.join(' ')}\n` };
}
