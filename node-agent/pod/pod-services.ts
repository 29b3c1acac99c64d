/**
 * The services that a node provides to its pod workers. There is one instance per node, and all calls may be repeated.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import type { CertificateState, ProjectionSource } from '../../schemas/messages/pod-certificates.js';
import type { ServiceItem } from '../../schemas/messages/service-feeds.js';
import type { ConfigMap, PersistentVolume, Pod, Secret } from '../../schemas/meta/object.js';
import type { NodeClaims } from '../claims/node-claims.js';
import type { ContainerRuntime, RuntimeInfo, UnenforcedLimit } from '../containers/container-runtime.js';
import type { DevicePlugins } from '../devices/device-plugins.js';
import type { WorkMetrics } from '../kubelet-api/work-metrics.js';
import type { ClusterDns } from '../network/resolv-conf.js';
import type { ExecSlots } from '../probes/exec-slots.js';
import type { ProbeTransport } from '../probes/probe-transport.js';
import type { PodVolumes, VolumeSources } from '../volumes/pod-volumes.js';
import type { AgentFaults } from '../node/agent-features.js';
import type { PodWorker } from './pod-worker.js';
import type { FindNamespace } from '../volumes/unclaimed-volumes.js';
import type { Contained } from '../../runtime/containment/containment.js';

/** Reads the objects that pods reference through the node-link, and caches them while they are referenced. */
export interface ConfigSource {
  configMap(namespace: string, name: string): Promise<ConfigMap | undefined>;
  secret(namespace: string, name: string): Promise<Secret | undefined>;
  /** Returns the PersistentVolume of a claim that the pod mounts, or undefined while the claim is unbound. */
  volume(pod: Pod, claim: string): Promise<PersistentVolume | undefined>;
  /** Returns what a CSI driver needs to know about one of the pod's volumes, given by its name in the pod spec. */
  getVolumeInfo(pod: Pod, volume: string): Promise<CsiVolumeInfo>;
  reportResized(pod: Pod, volume: string): Promise<void>;
  /** See `VolumeSources` for these two. */
  trustAnchors(pod: Pod, at: ProjectionSource): Promise<string | undefined>;
  requestCertificate(pod: Pod, at: ProjectionSource, stub: string): Promise<CertificateState>;
  /** Returns the handler of the pod's RuntimeClass, or undefined if the class does not exist. */
  runtimeHandler(pod: Pod): Promise<string | undefined>;
  /** Returns the Services known to this node, by `namespace/name`. */
  services(): Promise<ReadonlyMap<string, ServiceItem>>;
  token(
    pod: Pod,
    audiences: readonly string[],
    expirationSeconds: number,
    mayReuse?: boolean,
  ): Promise<{ token: string; expiresAtMs: number }>;
}

/** What the node's API for offline pods needs from the agent. See `LocalApi`. */
export interface LocalApiHooks {
  wrapSources(pod: Pod, sources: VolumeSources, isStarting: boolean): Promise<VolumeSources>;
  retainOnly(pods: () => Iterable<Pod>): void;
  flush(): void;
}

/** What is known about the machine once its runtime has responded. */
export interface MachineFacts {
  readonly runtimeName: string;
  readonly hostIPs: readonly string[];
  readonly memoryBytes: number;
  readonly hasRecursiveReadOnly: boolean;
  readonly hasSeLinux: boolean;
  readonly callsCniPlugins?: boolean;
  readonly unenforcedLimits: readonly UnenforcedLimit[];
  readonly seccompDefault: boolean;
  readonly skipsProbeDelays?: boolean;
  readonly cgroupDriver: RuntimeInfo['cgroupDriver'];
  /** Maps resource names to quantities. Used for `resourceFieldRef` on limits that are not set. */
  readonly allocatable: Readonly<Record<string, string>>;
  /** Whether probes show that the pod with these addresses has not survived the container runtime. */
  readonly hasLostContainers?: ((addresses: readonly string[]) => boolean) | undefined;
}

export interface PodServices extends Contained {
  readonly nodeName: string;
  readonly clusterDomain: string;
  readonly clusterDns: ClusterDns | undefined;
  readonly apiService: { readonly host: string; readonly port: number } | undefined;
  readonly runtime: ContainerRuntime;
  readonly volumes: PodVolumes;
  readonly transport: ProbeTransport;
  readonly slots: ExecSlots;
  readonly config: ConfigSource;
  /** Absent on nodes that cannot have a local API, such as simulated ones. */
  readonly localApi?: LocalApiHooks | undefined;
  readonly claims: NodeClaims;
  /** Absent, or returns undefined, if the node has no device plugins. */
  readonly devices?: () => Pick<DevicePlugins, 'grant' | 'healthOf'> | undefined;
  /**
   * Whether this node's ingress proxy or another node may still send traffic to the terminating pod at this address.
   */
  readonly isStillRouted?: (podIP: string) => boolean;
  /** Absent on simulated nodes. */
  readonly workMetrics?: Omit<WorkMetrics, 'instrument'> | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly machine: MachineFacts;
  /** The workers of all pods on this node, in the order of their admission. */
  workers(): Iterable<PodWorker>;
  /** Whether pods that no worker manages are still being removed. */
  hasOrphans(): boolean;
  /** See `NamespaceUids`. */
  namespaceUidOf(podUid: string): string | undefined;
  readonly findNamespace: FindNamespace;
  readonly faults?: AgentFaults | undefined;
  /** Applies the pod-level cgroup settings of this pod, and of all that have changed. Never rejects. */
  applyPodCgroups(podUid: string): Promise<void>;
  /** Records an Event. Never throws or blocks. */
  event(pod: Pod, type: 'Normal' | 'Warning', reason: string, message: string, container?: string): void;
  /** Records an image pull. `previousId` is the image that had this name before. */
  recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void>;
  /** Whether the node's site lets a container restart from its local image while the registry is unreachable. */
  allowsCachedImages?(): boolean;
  /** Whether the node is in a site, where images are pulled before running containers stop. */
  isInSite?(): boolean;
  /** False while the agent has only its saved copies of the pods. */
  isSynced?(): boolean;
  /** Reads the registry credentials in a Secret that a pod's image request names. They are not cached. */
  readPullSecret?(namespace: string, name: string): Promise<Secret | undefined>;
  /** See `Housekeeping.requiredCredentials`. */
  requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined>;
  /**
   * Signals that the pod's status may have changed. It is computed and reported once, at the end of this event loop
   * turn.
   */
  changed(actor: PodWorker): void;
  /** Signals that nothing of the pod is left on the node. */
  onRemoved(actor: PodWorker): void;
}
