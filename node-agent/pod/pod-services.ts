/** What a node lends to its pods. One object per node; everything here may be called as often as needed. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { CsiFacts } from '../../schemas/messages/csi-volumes.js';
import type { ServiceItem } from '../../schemas/messages/service-feeds.js';
import type { ConfigMap, PersistentVolume, Pod, Secret } from '../../schemas/meta/object.js';
import type { ContainerRuntime, RuntimeInfo } from '../containers/container-runtime.js';
import type { DevicePlugins } from '../devices/device-plugins.js';
import type { ClusterDns } from '../network/resolv-conf.js';
import type { ExecSlots } from '../probes/exec-slots.js';
import type { ProbeTransport } from '../probes/probe-transport.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import type { PodActor } from './pod-actor.js';

/** Objects that pods mention, read through the node's link and kept while they are mentioned. */
export interface ConfigSource {
  configMap(namespace: string, name: string): Promise<ConfigMap | undefined>;
  secret(namespace: string, name: string): Promise<Secret | undefined>;
  /** Of a claim that the pod mounts; undefined while it has none. */
  volume(pod: Pod, claim: string): Promise<PersistentVolume | undefined>;
  /** What a storage driver must be told of a volume of the pod, by its name there. */
  driverFacts(pod: Pod, volume: string): Promise<CsiFacts>;
  volumeGrown(pod: Pod, volume: string): Promise<void>;
  /** Of the runtime class that the pod names; undefined where there is no such class. */
  runtimeHandler(pod: Pod): Promise<string | undefined>;
  /** Services by `namespace/name`, as far as this node hears of them. */
  services(): Promise<ReadonlyMap<string, ServiceItem>>;
  token(
    pod: Pod,
    audiences: readonly string[],
    expirationSeconds: number,
  ): Promise<{ token: string; expiresAtMs: number }>;
}

/** What is known of the machine once its runtime has answered. */
export interface MachineFacts {
  readonly runtimeName: string;
  readonly hostIPs: readonly string[];
  readonly memoryBytes: number;
  readonly hasRecursiveReadOnly: boolean;
  readonly seccompDefault: boolean;
  readonly cgroupDriver: RuntimeInfo['cgroupDriver'];
  /** Resource name → quantity; for `resourceFieldRef` of limits that aren't set. */
  readonly allocatable: Readonly<Record<string, string>>;
}

export interface PodServices {
  readonly nodeName: string;
  readonly clusterDomain: string;
  readonly clusterDns: ClusterDns | undefined;
  readonly apiService: { readonly host: string; readonly port: number } | undefined;
  readonly runtime: ContainerRuntime;
  readonly volumes: PodVolumes;
  readonly transport: ProbeTransport;
  readonly slots: ExecSlots;
  readonly config: ConfigSource;
  /** Absent, or without an answer, where nobody has any. */
  readonly devices?: () => Pick<DevicePlugins, 'grant'> | undefined;
  /** Whether this node's edge, or another node, has yet to hear that the pod at this address leaves. */
  readonly isCountedOn?: (podIP: string) => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly machine: MachineFacts;
  /** Gives pods as a whole what they ask for now. Never rejects. */
  shareOut(): Promise<void>;
  /** Never fails, never waits. */
  event(pod: Pod, type: 'Normal' | 'Warning', reason: string, message: string, container?: string): void;
  /** From a registry. `isNew`: the machine had no image of this name before. Never rejects. */
  imagePulled(name: string, id: string, isNew: boolean, by?: string): Promise<void>;
  /** As MachineCare's `neededFor`. */
  imageNeeds(name: string, id: string): Promise<readonly string[] | undefined>;
  /** The pod's status may have changed: it is computed and reported once at the end of this turn. */
  changed(actor: PodActor): void;
  /** Nothing of the pod is left on the machine. */
  gone(actor: PodActor): void;
}
