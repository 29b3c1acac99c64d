/** Translates node pressure into the kubelet's conditions, events and admission decisions. Pure. */
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import { qosClassOf } from '../../schemas/kinds/pod/pod-qos.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { isTolerated } from '../../schemas/meta/tolerations.js';
import type { PodVerdict } from '../pod/pod-status.js';

export type Pressure = 'MemoryPressure' | 'DiskPressure' | 'PIDPressure';

/** A node condition without its timestamps. */
export type ConditionTuple = readonly [
  type: string,
  status: 'True' | 'False' | 'Unknown',
  reason: string,
  message: string,
];

interface PressureTexts {
  /** The condition's reason and message, and the event's reason. */
  readonly pressed: readonly [reason: string, message: string, event: string];
  readonly free: readonly [reason: string, message: string, event: string];
}

const TEXTS: Readonly<Record<Pressure, PressureTexts>> = {
  MemoryPressure: {
    pressed: ['KubeletHasInsufficientMemory', 'kubelet has insufficient memory available', 'NodeHasInsufficientMemory'],
    free: ['KubeletHasSufficientMemory', 'kubelet has sufficient memory available', 'NodeHasSufficientMemory'],
  },
  DiskPressure: {
    pressed: ['KubeletHasDiskPressure', 'kubelet has disk pressure', 'NodeHasDiskPressure'],
    free: ['KubeletHasNoDiskPressure', 'kubelet has no disk pressure', 'NodeHasNoDiskPressure'],
  },
  PIDPressure: {
    pressed: ['KubeletHasInsufficientPID', 'kubelet has insufficient PID available', 'NodeHasInsufficientPID'],
    free: ['KubeletHasSufficientPID', 'kubelet has sufficient PID available', 'NodeHasSufficientPID'],
  },
};

const PRESSURES: readonly Pressure[] = ['MemoryPressure', 'DiskPressure', 'PIDPressure'];

export const pressureConditions = (pressures: readonly Pressure[]): ConditionTuple[] =>
  PRESSURES.map((type) => {
    const isPressed = pressures.includes(type);
    const [reason, message] = TEXTS[type][isPressed ? 'pressed' : 'free'];
    return [type, isPressed ? 'True' : 'False', reason, message];
  });

type Conditions = NonNullable<Node['status']>['conditions'];

/** Returns the event reasons for the pressures that have started or stopped. */
export function pressureEvents(now: Conditions, before: Conditions): string[] {
  const isPressed = (conditions: Conditions, type: Pressure) =>
    conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;
  return PRESSURES.filter((type) => isPressed(now, type) !== isPressed(before, type)).map(
    (type) => TEXTS[type][isPressed(now, type) ? 'pressed' : 'free'][2],
  );
}

const MEMORY_TAINT = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' } as const;

/** Returns why a node under pressure rejects a pod. Under memory pressure alone, only BestEffort pods are rejected. */
export function findPressureRejection(pressures: readonly Pressure[], pod: Pod): PodVerdict | undefined {
  if (pressures.length === 0 || isCritical(pod)) return undefined;
  const isMemoryAlone = pressures.every((pressure) => pressure === 'MemoryPressure');
  const isAdmitted = qosClassOf(pod) !== 'BestEffort' || isTolerated(MEMORY_TAINT, pod.spec.tolerations ?? []);
  if (isMemoryAlone && isAdmitted) return undefined;
  return { reason: 'Evicted', message: `The node had condition: [${pressures.join(' ')}]. ` };
}
