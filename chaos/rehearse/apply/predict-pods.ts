/** Predicts from a whole pod template, and the one that runs now, whether its pods start and where they listen. Pure. */
import type { IProbe } from '../../../schemas/api/core-v1.js';
import { validateImageReference } from '../../../schemas/kinds/pod/image-reference.js';
import { SAFE_SYSCTLS } from '../../../schemas/kinds/pod/safe-sysctls.js';
import { sysctlName } from '../../../schemas/kinds/pod/sysctl-name.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Container, PodTemplateSpec } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import { type Doubt, doubt, present } from '../../../simulator/rehearsal/model/doubts.js';
import {
  containersOf,
  declaredPortsOf,
  portId,
  type Prediction,
} from '../../../simulator/rehearsal/model/templates.js';

/** Docker refuses a lower limit, and runc itself needs nearly as much. */
const MEMORY_BYTES_MIN = 6 * 2 ** 20;
/** A container's first file or line of log takes one block. */
const STORAGE_BYTES_MIN = 4_096;
const PROBES = ['startupProbe', 'readinessProbe', 'livenessProbe'] as const;
/** The fields of a container that can decide where it listens. */
const PROGRAM = ['name', 'image', 'command', 'args', 'env', 'envFrom', 'volumeMounts'] as const;

export interface TemplateChange {
  /** The workload's name in reports. */
  readonly id: string;
  readonly next: PodTemplateSpec;
  /** Absent if the workload is new, or known only from a saved copy. */
  readonly old: PodTemplateSpec | undefined;
  /** Whether the data of a ConfigMap that the pods use changes too. */
  readonly isConfigChanged: boolean;
}

export interface PodForecast {
  readonly prediction: Prediction;
  readonly doubts: readonly Doubt[];
  readonly warnings: readonly string[];
}

interface Probe {
  readonly container: string;
  readonly type: (typeof PROBES)[number];
  /** As the manifest has it. */
  readonly target: number | string;
  /** Undefined if no port has the target's name. */
  readonly port: string | undefined;
}

type Ports = Pick<Prediction, 'openPorts' | 'closedPorts'>;

const targetOf = ({ httpGet, tcpSocket, grpc }: IProbe): number | string | undefined =>
  httpGet?.host || tcpSocket?.host ? undefined : (httpGet ?? tcpSocket ?? grpc)?.port;

function probesOf(template: PodTemplateSpec | undefined): Probe[] {
  return containersOf(template).flatMap((container) =>
    PROBES.flatMap((type) => {
      const target = container[type] && targetOf(container[type]);
      if (target === undefined) return [];
      const number =
        typeof target === 'number' ? target : container.ports?.find(({ name }) => name === target)?.containerPort;
      return [{ container: container.name, type, target, port: number === undefined ? undefined : portId(number) }];
    }),
  );
}

/** Annotations count, because charts put the checksums of their configuration there. */
function runsSameProgram({ next, old, isConfigChanged }: TemplateChange): boolean {
  const programOf = (template: PodTemplateSpec) => [
    template.metadata?.annotations ?? {},
    template.spec?.volumes ?? [],
    containersOf(template).map((container) => PROGRAM.map((field) => container[field] ?? null)),
  ];
  return !!old && !isConfigChanged && deepEqual(programOf(next), programOf(old));
}

function findNewLimitBelow(
  min: number,
  resource: string,
  { name, resources }: Container,
  old: PodTemplateSpec | undefined,
): string | undefined {
  const limit = resources?.limits?.[resource];
  const isNew = limit !== containersOf(old).find((it) => it.name === name)?.resources?.limits?.[resource];
  return limit !== undefined && isNew && valueOf(limit) > 0 && valueOf(limit) < min ? `${limit}` : undefined;
}

/** Only one of the containers of a pod can listen on such a port. */
function listSharedPorts(template: PodTemplateSpec | undefined): string[] {
  const ports = (template?.spec?.containers ?? []).flatMap((container) => [
    ...new Set(declaredPortsOf({ spec: { containers: [container] } })),
  ]);
  return [...new Set(ports.filter((port, i) => ports.indexOf(port) < i))];
}

/** A node refuses the pod, unless it is configured to allow them. */
const listUnsafeSysctls = (template: PodTemplateSpec | undefined): string[] =>
  (template?.spec?.securityContext?.sysctls ?? [])
    .map(({ name }) => sysctlName(name))
    .filter((it) => !SAFE_SYSCTLS.has(it));

function findStartFailure(container: Container, { next, old }: TemplateChange): string | undefined {
  const { name, image = '', securityContext } = container;
  const imageError = validateImageReference(image);
  if (imageError) return `the image ${image} of container ${name} has an ${imageError}`;
  const memory = findNewLimitBelow(MEMORY_BYTES_MIN, 'memory', container, old);
  if (memory) return `container ${name} cannot start with the memory limit ${memory}, which is below 6Mi`;
  const storage = findNewLimitBelow(STORAGE_BYTES_MIN, 'ephemeral-storage', container, old);
  if (storage) return `container ${name} is evicted for its ephemeral-storage limit ${storage}, which is below 4Ki`;
  const { runAsNonRoot, runAsUser } = { ...next.spec?.securityContext, ...securityContext };
  return runAsNonRoot && runAsUser === 0 ? `container ${name} has both runAsNonRoot and runAsUser 0` : undefined;
}

/**
 * The same program listens where it did, whatever the manifest declares. A new one listens on the declared ports.
 * `renumbered` are the ports that replace others although the program is the same.
 */
function predictPorts(change: TemplateChange): Ports & { readonly renumbered: readonly string[] } {
  const [before, after] = [declaredPortsOf(change.old), declaredPortsOf(change.next)];
  const dropped = before.filter((port) => !after.includes(port));
  if (!runsSameProgram(change)) return { openPorts: [], closedPorts: after.length > 0 ? dropped : [], renumbered: [] };
  const probed = probesOf(change.old).map(({ port }) => port);
  const added = after.filter((port) => !before.includes(port) && !probed.includes(port));
  const renumbered = dropped.length > 0 ? added : [];
  // Only a probe proves that the program listens on the old port. Otherwise the change may correct the declaration.
  if (dropped.some((port) => probed.includes(port)))
    return { openPorts: dropped, closedPorts: renumbered, renumbered: [] };
  return { openPorts: dropped, closedPorts: [], renumbered };
}

/** `undeclared` is a probe that has no reason to fail, besides its undeclared port. */
function judgeProbe(probe: Probe, ports: Ports, change: TemplateChange): 'works' | 'undeclared' | 'doubtful' | 'fails' {
  const [declared, before] = [declaredPortsOf(change.next), probesOf(change.old)];
  // The kubelet ignores a liveness probe that it cannot run.
  if (!probe.port) return probe.type === 'livenessProbe' ? 'doubtful' : 'fails';
  if (ports.closedPorts.includes(probe.port)) return 'fails';
  if (declared.includes(probe.port)) return 'works';
  if (!change.old || ports.openPorts.includes(probe.port) || before.some(({ port }) => port === probe.port))
    return 'undeclared';
  const hasMoved = before.some(({ container, type }) => container === probe.container && type === probe.type);
  return hasMoved && declared.length > 0 && runsSameProgram(change) ? 'fails' : 'doubtful';
}

const describeProbe = ({ type, container, target }: Probe): string =>
  `the ${type} of container ${container} uses the port ${target}`;

function failureOfProbe(probe: Probe): Prediction['failure'] {
  const isReadyAtFirst = probe.type === 'livenessProbe';
  const result = isReadyAtFirst ? 'it is restarted again and again' : 'it never becomes ready';
  return { cause: `${describeProbe(probe)}, on which it is not known to listen, so ${result}`, isReadyAtFirst };
}

export function predictPods(change: TemplateChange): PodForecast {
  const { id, next } = change;
  const { renumbered, ...ports } = predictPorts(change);
  const probes = Object.groupBy(probesOf(next), (probe) => judgeProbe(probe, ports, change));
  const [cause] = present(containersOf(next).map((container) => findStartFailure(container, change)));
  const failing = probes.fails?.find(({ type }) => type !== 'livenessProbe') ?? probes.fails?.[0];
  const failure = cause ? { cause, isReadyAtFirst: false } : failing && failureOfProbe(failing);
  const undeclared = (probe: Probe): string => `${describeProbe(probe)}, which it does not declare`;
  const added = (list: typeof listSharedPorts): string[] => list(next).filter((it) => !list(change.old).includes(it));
  const doubts = [
    ...added(listSharedPorts).map((port) => doubt('port', id, `two containers of ${id} declare the port ${port}`)),
    ...added(listUnsafeSysctls).map((name) =>
      doubt('sysctl', name, `the nodes may not allow the sysctl ${name} of ${id}`),
    ),
    ...(probes.doubtful ?? []).map((probe) => doubt('probe', id, `in ${id}, ${undeclared(probe)}`)),
    ...renumbered.map((port) => doubt('port', id, `${id} declares the new port ${port}, but runs the same program`)),
  ];
  return { prediction: { failure, ...ports }, doubts, warnings: (probes.undeclared ?? []).map(undeclared) };
}
