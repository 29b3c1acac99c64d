/** Builds a machine's Node object and status, with the kubelet's reasons and messages. Pure. */
import { ROUTES_CONDITION } from '../../networking/proxy/failing-routes.js';
import { INGRESS_PROXY_CONDITION, type IngressProxyCondition } from '../../networking/proxy/node-condition.js';
import { POD_ENCRYPTION_CONDITION, type PodEncryptionCondition } from '../../schemas/addresses/pod-encryption.js';
import { amountsOf } from '../../schemas/kinds/pod/pod-requests.js';
import type { Condition, Node } from '../../schemas/meta/object.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { quantityOfMilli } from '../../schemas/meta/quantity.js';
import { formatTime } from '../../schemas/meta/time.js';
import { DATA_PATH_CONDITION, type DataPathCondition } from '../../networking/services/data-path.js';
import { type NetworkCondition, NETWORK_CONDITION } from '../../networking/services/node-network-condition.js';
import type { RuntimeInfo } from '../containers/container-runtime.js';
import type { DeviceCounts } from '../devices/device-plugins.js';
import { LIMITS_CONDITION } from '../../schemas/problems/limits-condition.js';
import {
  describeSecretsOnDisk,
  SECRETS_CONDITION,
  type SecretsOnDisk,
} from '../../schemas/problems/secrets-condition.js';
import { KUBERNETES_VERSION } from '../../schemas/kubernetes-version.js';
import { release } from '../../schemas/release.js';
import { PRE_PULL_FEATURE } from '../../schemas/sites/image-pulls.js';
import { agentLimits } from '../agent-limits.js';
import { type Pressure, pressureConditions, type ConditionTuple } from './pressure.js';
import { WITHHELD_PODS_FEATURE } from '../../schemas/messages/node-link.js';
import { KEEPS_VOLUMES_FEATURE } from '../../schemas/stacks/undeclared-volumes.js';
import { HEALING_FEATURE } from '../../schemas/kinds/pod/spares.js';

export interface NodeOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly taints?: readonly { readonly key: string; readonly value?: string; readonly effect: string }[];
  readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  /** Reported as the ExternalIP, after `addresses`. */
  readonly externalAddress?: string | undefined;
  /** Overrides the detected capacity. Maps resource names to quantities. */
  readonly capacity?: Readonly<Record<string, string>>;
  /** Resources that are reserved and not allocatable to pods. Maps resource names to quantities. */
  readonly reserved?: Readonly<Record<string, string>>;
  readonly podsMax?: number;
  readonly machineId?: string;
  /** The firmware's UUID. Defaults to `machineId`. */
  readonly systemUuid?: string;
  readonly bootId?: string;
  readonly isInUserNamespace?: boolean;
  readonly version?: string;
  /** The port of the node's kubelet API. If absent, the API is reachable only through nodes/proxy. */
  readonly agentPort?: number | undefined;
  /** Returns the node's network condition. */
  readonly network?: () => NetworkCondition;
  /** Returns the ingress proxy's condition, or undefined while no proxy is needed. */
  readonly ingressProxyCondition?: () => IngressProxyCondition | undefined;
  readonly routesCondition?: () => IngressProxyCondition | undefined;
  readonly secretsOnDisk?: () => SecretsOnDisk | undefined;
  /** Returns the result of the last data path test, or undefined before the first. */
  readonly dataPathCondition?: () => DataPathCondition | undefined;
  /** Returns undefined while no pod traffic needs encryption. */
  readonly encryptionCondition?: () => PodEncryptionCondition | undefined;
  /**
   * Returns the device counts of the node's device plugins, if there are any. The plugins themselves prevent
   * overcommitment.
   */
  readonly devices?: () => DeviceCounts | undefined;
  /** Returns the volumes that must not be detached yet, or undefined if no CSI volumes are on the node. */
  readonly volumesInUse?: () => readonly string[] | undefined;
  /** Sysctls that pods may set in addition to the safe ones: names, or prefixes that end in `*`. */
  readonly unsafeSysctls?: readonly string[] | undefined;
  /** Whether containers without a seccomp profile get the runtime's default. Defaults to true. */
  readonly seccompDefault?: boolean | undefined;
  /** Ignores `initialDelaySeconds`, so that tests on simulated nodes need not wait. */
  readonly skipsProbeDelays?: boolean | undefined;
}

/** The labels that the agent owns. The node-link preserves labels that users add. */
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

/** In the canonical form of a quantity. */
function binaryQuantity(bytes: number): string {
  const power = [4, 3, 2, 1].find((candidate) => bytes > 0 && bytes % 1024 ** candidate === 0) ?? 0;
  return `${bytes / 1024 ** power}${['', 'Ki', 'Mi', 'Gi', 'Ti'][power]}`;
}

function capacityOf(info: RuntimeInfo | undefined, options: NodeOptions): Record<string, string> {
  return {
    cpu: quantityOfMilli((info?.cpuCores ?? 0) * 1_000),
    memory: `${Math.floor((info?.memoryBytes ?? 0) / 1024)}Ki`,
    pods: String(options.podsMax ?? agentLimits.podsDefault),
    ...(info?.hugePages &&
      Object.fromEntries(Object.entries(info.hugePages).map(([name, bytes]) => [name, binaryQuantity(bytes)]))),
    ...options.capacity,
  };
}

/** Returns the capacity minus the reserved resources. The memory of huge pages is reserved too. */
export function allocatableOf(info: RuntimeInfo | undefined, options: NodeOptions): Record<string, string> {
  const allocatable = capacityOf(info, options);
  const own = amountsOf(options.reserved);
  const hugePageBytes = Object.values(info?.hugePages ?? {}).reduce((sum, bytes) => sum + bytes, 0);
  const reserved: typeof own = { ...own, memory: (own['memory'] ?? 0) + hugePageBytes };
  for (const [name, amount] of Object.entries(amountsOf(allocatable))) {
    if (!reserved[name]) continue;
    const left = Math.max(0, amount - reserved[name]);
    allocatable[name] = name === 'cpu' ? quantityOfMilli(left) : `${Math.floor(left / 1024)}Ki`;
  }
  return allocatable;
}

export interface NodeObservation {
  /** Why the node cannot run pods. Undefined while it can. */
  readonly down: string | undefined;
  readonly images: readonly { readonly names: readonly string[]; readonly sizeBytes: number }[];
  readonly pressures?: readonly Pressure[];
  readonly isInSite?: boolean;
  readonly canHeal?: boolean;
  readonly siteConditions?: readonly ConditionTuple[] | undefined;
}

/** Pods that need one of these features are scheduled only to nodes that declare it (KEP-5328). */
const DECLARED_FEATURES = [
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'RestartAllContainersOnContainerExits',
];

export function nodeStatus(
  info: RuntimeInfo | undefined,
  options: NodeOptions,
  { down, images, pressures = [], isInSite, canHeal, siteConditions = [] }: NodeObservation,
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
    conditions: conditionsOf(
      info,
      down,
      [...pressureConditions(pressures), ...siteConditions],
      options,
      (before?.conditions ?? []) as Condition[],
      nowMs,
    ) as NonNullable<Node['status']>['conditions'],
    addresses: [
      ...(options.addresses ?? []),
      ...(options.externalAddress === undefined ? [] : [{ type: 'ExternalIP', address: options.externalAddress }]),
    ] as NonNullable<Node['status']>['addresses'],
    declaredFeatures: [
      ...DECLARED_FEATURES,
      KEEPS_VOLUMES_FEATURE,
      WITHHELD_PODS_FEATURE,
      ...(canHeal ? [HEALING_FEATURE] : []),
      ...(isInSite ? [PRE_PULL_FEATURE] : []),
    ].sort(),
    daemonEndpoints: { kubeletEndpoint: { Port: options.agentPort ?? 0 } },
    nodeInfo: {
      machineID: options.machineId ?? '',
      systemUUID: options.systemUuid ?? options.machineId ?? '',
      bootID: options.bootId ?? '',
      ...(options.isInUserNamespace !== undefined && { runningInUserNamespace: options.isInUserNamespace }),
      kernelVersion: info?.kernelVersion ?? '',
      osImage: info?.osImage ?? '',
      containerRuntimeVersion: info ? `${info.name}://${info.version}` : '',
      kubeletVersion: options.version ?? `${KUBERNETES_VERSION}+troupe.${release.version}`,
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

/** Declares which optional features a real runtime supports. Simulated runtimes declare nothing. */
function featuresOf(info: RuntimeInfo | undefined): object {
  if (info?.hasRecursiveReadOnly === undefined) return {};
  const { handlers = [{ name: '', hasRecursiveReadOnly: info.hasRecursiveReadOnly, hasUserNamespaces: false }] } = info;
  return {
    features: { supplementalGroupsPolicy: info.hasSupplementalGroupsPolicy ?? false },
    runtimeHandlers: handlers.map(({ name, hasRecursiveReadOnly, hasUserNamespaces }) => ({
      name,
      features: { recursiveReadOnlyMounts: hasRecursiveReadOnly, userNamespaces: hasUserNamespaces },
    })),
  };
}

/** Swap accounting does not count, because it matters only on a machine with swap. */
function limitConditions(info: RuntimeInfo | undefined): ConditionTuple[] {
  const messages = (info?.unenforcedLimits ?? []).flatMap(({ kind, message }) => (kind === 'swap' ? [] : message));
  return messages.length > 0 ? [[LIMITS_CONDITION, 'True', 'CgroupControllerMissing', messages.join('; ')]] : [];
}

function secretsConditions(found: SecretsOnDisk | undefined): ConditionTuple[] {
  if (!found) return [];
  const { reason, message } = describeSecretsOnDisk(found);
  return [[SECRETS_CONDITION, 'True', reason, message]];
}

function conditionsOf(
  info: RuntimeInfo | undefined,
  down: string | undefined,
  observed: readonly ConditionTuple[],
  {
    network,
    ingressProxyCondition,
    routesCondition,
    dataPathCondition,
    encryptionCondition,
    secretsOnDisk,
  }: NodeOptions,
  before: readonly Condition[],
  nowMs: number,
): Condition[] {
  const networkStatus = network?.();
  const served = ingressProxyCondition?.();
  const routes = routesCondition?.();
  const tested = dataPathCondition?.();
  const encrypted = encryptionCondition?.();
  const ready: ConditionTuple = down
    ? ['Ready', 'False', 'KubeletNotReady', down]
    : ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'];
  const wanted: ConditionTuple[] = [
    ...observed,
    ...limitConditions(info),
    ...secretsConditions(secretsOnDisk?.()),
    ...(networkStatus
      ? [
          [
            networkStatus.type ?? NETWORK_CONDITION,
            networkStatus.status ?? 'False',
            networkStatus.reason,
            networkStatus.message,
          ] satisfies ConditionTuple,
        ]
      : []),
    ...(served
      ? [[INGRESS_PROXY_CONDITION, served.status, served.reason, served.message] satisfies ConditionTuple]
      : []),
    ...(routes ? [[ROUTES_CONDITION, routes.status, routes.reason, routes.message] satisfies ConditionTuple] : []),
    ...(tested ? [[DATA_PATH_CONDITION, tested.status, tested.reason, tested.message] satisfies ConditionTuple] : []),
    ...(encrypted
      ? [[POD_ENCRYPTION_CONDITION, encrypted.status, encrypted.reason, encrypted.message] satisfies ConditionTuple]
      : []),
    ready,
  ];
  const time = formatTime(nowMs);
  return wanted.map(([type, status, reason, message]) => {
    const earlier = before.find((condition) => condition.type === type);
    const lastTransitionTime = earlier?.status === status ? (earlier.lastTransitionTime ?? time) : time;
    return { type, status, lastHeartbeatTime: time, lastTransitionTime, reason, message };
  });
}

/** Compares two statuses, ignoring heartbeat times. Called for every heartbeat of every node in the process. */
export function sameStatus(a: Node['status'] | undefined, b: Node['status'] | undefined): boolean {
  if (!a || !b) return false;
  const [{ conditions: before, ...others }, { conditions: after, ...othersAfter }] = [a, b];
  return sameConditions((before ?? []) as Condition[], (after ?? []) as Condition[]) && deepEqual(others, othersAfter);
}

function sameConditions(before: readonly Condition[], after: readonly Condition[]): boolean {
  return before.length === after.length && before.every((condition, i) => isSame(condition, after[i]!));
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
