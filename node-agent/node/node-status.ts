/** A machine → its Node object and status, in the kubelet's words. Pure. */
import { EDGE_CONDITION, type NodeEdgeSaid } from '../../networking/proxy/node-edge-condition.js';
import { amountsOf } from '../../schemas/kinds/pod/pod-needs.js';
import type { Condition, Node } from '../../schemas/meta/object.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { quantityOfMilli } from '../../schemas/meta/quantity.js';
import { formatTime } from '../../schemas/meta/time.js';
import { type NodeNetworkSaid, NETWORK_CONDITION } from '../../networking/services/node-network-condition.js';
import type { RuntimeInfo } from '../containers/container-runtime.js';
import type { DeviceCounts } from '../devices/device-plugins.js';
import { release } from '../../schemas/release.js';
import { agentLimits } from '../agent-limits.js';
import { type Pressure, pressureConditions, type Said } from './pressure.js';

export interface NodeOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly taints?: readonly { readonly key: string; readonly value?: string; readonly effect: string }[];
  readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  /** Replaces what the machine says: resource name → quantity. */
  readonly capacity?: Readonly<Record<string, string>>;
  /** What of its capacity pods don't get: resource name → quantity. */
  readonly reserved?: Readonly<Record<string, string>>;
  readonly podsMax?: number;
  readonly machineId?: string;
  /** The firmware's name for it; `machineId` where it tells none. */
  readonly systemUuid?: string;
  readonly bootId?: string;
  readonly version?: string;
  /** Where its own HTTP side is open to others. Absent where nothing listens: it is reached through nodes/proxy. */
  readonly agentPort?: number | undefined;
  /** What it tells of its network, in the form of its other conditions. */
  readonly network?: () => NodeNetworkSaid;
  /** What it tells of HTTP from outside, likewise; absent while nobody wants any. */
  readonly edge?: () => NodeEdgeSaid | undefined;
  /** How many devices the node's plug-ins have; absent where there are no plug-ins. They see themselves that nobody gets too many. */
  readonly devices?: () => DeviceCounts | undefined;
  /** Volumes that nobody may detach yet; absent where storage drivers have none here. */
  readonly volumesInUse?: () => readonly string[] | undefined;
  /** Sysctls that pods may set here besides the safe ones: names, and beginnings with `*`. */
  readonly unsafeSysctls?: readonly string[] | undefined;
  /** Containers that name no seccomp profile have the runtime's; on unless false. */
  readonly seccompDefault?: boolean | undefined;
}

/** `Map` of labels that the agent owns; what users add beside them is kept by the node's link. */
function nodeLabels(name: string, info: RuntimeInfo | undefined, options: NodeOptions): Record<string, string> {
  const os = 'linux';
  const arch = architecture(info?.architecture ?? 'amd64');
  return {
    'beta.kubernetes.io/arch': arch,
    'beta.kubernetes.io/os': os,
    'kubernetes.io/arch': arch,
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': os,
    ...options.labels,
  };
}

function architecture(name: string): string {
  if (name === 'x86_64' || name === 'x64') return 'amd64';
  return name === 'aarch64' ? 'arm64' : name;
}

function capacityOf(info: RuntimeInfo | undefined, options: NodeOptions): Record<string, string> {
  return {
    cpu: quantityOfMilli((info?.cpuCores ?? 0) * 1_000),
    memory: `${Math.floor((info?.memoryBytes ?? 0) / 1024)}Ki`,
    pods: String(options.podsMax ?? agentLimits.podsDefault),
    ...options.capacity,
  };
}

/** Its capacity without what is kept from pods. */
export function allocatableOf(info: RuntimeInfo | undefined, options: NodeOptions): Record<string, string> {
  const allocatable = capacityOf(info, options);
  const reserved = amountsOf(options.reserved);
  for (const [name, amount] of Object.entries(amountsOf(allocatable))) {
    if (!reserved[name]) continue;
    const left = Math.max(0, amount - reserved[name]);
    allocatable[name] = name === 'cpu' ? quantityOfMilli(left) : `${Math.floor(left / 1024)}Ki`;
  }
  return allocatable;
}

export interface NodeTold {
  /** Why it can't run pods; undefined while it can. */
  readonly down: string | undefined;
  readonly images: readonly { readonly names: readonly string[]; readonly sizeBytes: number }[];
  readonly pressures?: readonly Pressure[];
}

/** Pods that need one of these go only to nodes that have it (KEP-5328). */
const DECLARED_FEATURES = [
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'RestartAllContainersOnContainerExits',
];

export function nodeStatus(
  info: RuntimeInfo | undefined,
  options: NodeOptions,
  { down, images, pressures = [] }: NodeTold,
  before: Node['status'] | undefined,
  nowMs: number,
): NonNullable<Node['status']> {
  const capacity = capacityOf(info, options);
  const volumesInUse = options.volumesInUse?.();
  const devices = options.devices?.();
  const architectureName = architecture(info?.architecture ?? 'amd64');
  return {
    capacity: { ...capacity, ...devices?.capacity },
    allocatable: { ...(options.reserved ? allocatableOf(info, options) : capacity), ...devices?.allocatable },
    conditions: conditionsOf(down, pressures, options, (before?.conditions ?? []) as Condition[], nowMs) as NonNullable<
      Node['status']
    >['conditions'],
    addresses: (options.addresses ?? []) as NonNullable<Node['status']>['addresses'],
    declaredFeatures: DECLARED_FEATURES,
    daemonEndpoints: { kubeletEndpoint: { Port: options.agentPort ?? 0 } },
    nodeInfo: {
      machineID: options.machineId ?? '',
      systemUUID: options.systemUuid ?? options.machineId ?? '',
      bootID: options.bootId ?? '',
      kernelVersion: info?.kernelVersion ?? '',
      osImage: info?.osImage ?? '',
      containerRuntimeVersion: info ? `${info.name}://${info.version}` : '',
      kubeletVersion: options.version ?? `v1.36.0+troupe.${release.version}`,
      kubeProxyVersion: '',
      operatingSystem: 'linux',
      architecture: architectureName,
    },
    ...(volumesInUse ? { volumesInUse } : {}),
    ...featuresOf(info),
    images: [...images]
      .sort((a, b) => b.sizeBytes - a.sizeBytes)
      .slice(0, agentLimits.imagesInStatusMax)
      .map(({ names, sizeBytes }) => ({ names: names.slice(0, 5), sizeBytes })),
  } as NonNullable<Node['status']>;
}

/** What pods can't have with a real runtime; simulated ones say nothing of it. */
function featuresOf(info: RuntimeInfo | undefined): object {
  if (info?.hasRecursiveReadOnly === undefined) return {};
  const features = { recursiveReadOnlyMounts: info.hasRecursiveReadOnly, userNamespaces: false };
  return { features: { supplementalGroupsPolicy: false }, runtimeHandlers: [{ name: '', features }] };
}

function conditionsOf(
  down: string | undefined,
  pressures: readonly Pressure[],
  { network, edge }: NodeOptions,
  before: readonly Condition[],
  nowMs: number,
): Condition[] {
  const said = network?.();
  const served = edge?.();
  const ready: Said = down
    ? ['Ready', 'False', 'KubeletNotReady', down]
    : ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'];
  const wanted: Said[] = [
    ...pressureConditions(pressures),
    ...(said ? [[NETWORK_CONDITION, 'False', said.reason, said.message] satisfies Said] : []),
    ...(served ? [[EDGE_CONDITION, served.status, served.reason, served.message] satisfies Said] : []),
    ready,
  ];
  const time = formatTime(nowMs);
  return wanted.map(([type, status, reason, message]) => {
    const earlier = before.find((condition) => condition.type === type);
    const lastTransitionTime = earlier?.status === status ? (earlier.lastTransitionTime ?? time) : time;
    return { type, status, lastHeartbeatTime: time, lastTransitionTime, reason, message };
  });
}

/** Everything but the times of heartbeats. Asked at every heartbeat of every node of the process. */
export function sameStatus(a: Node['status'] | undefined, b: Node['status'] | undefined): boolean {
  if (!a || !b) return false;
  const [{ conditions: before, ...others }, { conditions: after, ...othersAfter }] = [a, b];
  return sameConditions((before ?? []) as Condition[], (after ?? []) as Condition[]) && deepEqual(others, othersAfter);
}

function sameConditions(before: readonly Condition[], after: readonly Condition[]): boolean {
  return before.length === after.length && before.every((one, i) => isSame(one, after[i]!));
}

const isSame = (a: Condition, b: Condition): boolean =>
  a.type === b.type &&
  a.status === b.status &&
  a.reason === b.reason &&
  a.message === b.message &&
  a.lastTransitionTime === b.lastTransitionTime;

export function nodeObject(
  name: string,
  info: RuntimeInfo | undefined,
  options: NodeOptions,
  status: Node['status'],
): Node {
  const taints = options.taints?.map((taint) => ({ ...taint }));
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      uid: '',
      resourceVersion: '',
      creationTimestamp: '',
      labels: nodeLabels(name, info, options),
      ...(options.annotations ? { annotations: { ...options.annotations } } : {}),
    },
    spec: taints ? { taints } : {},
    status,
  } as Node;
}
