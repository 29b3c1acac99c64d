/** The response of `GET /troupe/v1/problems`, which is computed on request and never stored. */

export type Severity = 'critical' | 'warning';

/** Each reason's alert name, which is the Kubernetes mixin's where it has one, and its severity. */
export const problemReasons = {
  ControllersOff: ['ControllersOff', 'critical'],
  SetAside: ['SetAside', 'critical'],
  ControlPlaneDegraded: ['ControlPlaneDegraded', 'critical'],
  ControlPlaneHealthUnknown: ['ControlPlaneHealthUnknown', 'warning'],
  StoreServerDown: ['StoreServerDown', 'critical'],
  StoreRejectsWrites: ['StoreRejectsWrites', 'critical'],
  HostUnreachable: ['HostUnreachable', 'critical'],
  HostOutdated: ['HostOutdated', 'critical'],
  ClusterCertificateExpiring: ['TroupeCertificateExpiring', 'warning'],
  HostClockSkew: ['HostClockSkew', 'warning'],
  DuplicateMachine: ['DuplicateMachine', 'critical'],
  NodeNotReady: ['KubeNodeNotReady', 'critical'],
  AgentOutdated: ['AgentOutdated', 'critical'],
  NodePressure: ['KubeNodePressure', 'critical'],
  NodeNetworkUnavailable: ['KubeNodeNetworkUnavailable', 'critical'],
  DataPathBlocked: ['DataPathBlocked', 'critical'],
  PodTrafficNotEncrypted: ['PodTrafficNotEncrypted', 'critical'],
  IngressProxyDown: ['IngressProxyDown', 'critical'],
  SiteAddressUnusable: ['SiteAddressUnusable', 'critical'],
  SiteNeighborUnreachable: ['SiteNeighborUnreachable', 'warning'],
  NeighborUnreachable: ['NeighborUnreachable', 'warning'],
  WaitsForMachine: ['WaitsForMachine', 'critical'],
  ClusterUnreachable: ['ClusterUnreachable', 'critical'],
  ClusterHeld: ['ClusterHeld', 'warning'],
  UnmanagedObjects: ['UnmanagedObjects', 'warning'],
  UnknownMachine: ['UnknownMachine', 'critical'],
  UnknownVolumes: ['UnknownVolumes', 'warning'],
  LimitsNotEnforced: ['LimitsNotEnforced', 'warning'],
  EncryptionConfigRefused: ['EncryptionConfigRefused', 'critical'],
  SecretsNotEncrypted: ['SecretsNotEncrypted', 'warning'],
  SecretsOnDisk: ['SecretsOnDisk', 'warning'],
  FaultInjected: ['FaultInjected', 'warning'],
  OOMKilled: ['KubeContainerOOMKilled', 'critical'],
  CrashLoop: ['KubePodCrashLooping', 'critical'],
  ImagePullFailed: ['KubeContainerWaiting', 'critical'],
  ContainerConfigError: ['KubeContainerWaiting', 'critical'],
  Unschedulable: ['KubePodUnschedulable', 'critical'],
  StartBlocked: ['KubeContainerWaiting', 'critical'],
  CreateFailed: ['KubeDeploymentReplicasMismatch', 'critical'],
  WorkloadDown: ['WorkloadDown', 'critical'],
  NotReady: ['KubePodNotReady', 'warning'],
  PodFailed: ['KubePodNotReady', 'warning'],
  RolloutStuck: ['KubeDeploymentRolloutStuck', 'warning'],
  RolloutHalted: ['RolloutHalted', 'warning'],
  PlacementFailing: ['PlacementFailing', 'warning'],
  JobFailed: ['KubeJobFailed', 'warning'],
  ClaimPending: ['KubePersistentVolumeClaimPending', 'warning'],
  VolumeFailed: ['KubePersistentVolumeErrors', 'critical'],
  VolumeFull: ['KubePersistentVolumeFillingUp', 'critical'],
  VolumeFillingUp: ['KubePersistentVolumeFillingUp', 'warning'],
  ClaimInTrash: ['ClaimInTrash', 'critical'],
  ClaimTooLarge: ['ClaimTooLarge', 'warning'],
  ClaimOverRequest: ['ClaimOverRequest', 'warning'],
  VolumeTransferStuck: ['VolumeTransferStuck', 'critical'],
  DataNotBackedUp: ['DataNotBackedUp', 'warning'],
  BackupFailing: ['BackupFailing', 'warning'],
  BackupOverdue: ['BackupOverdue', 'critical'],
  BackupTargetTakenOver: ['BackupTargetTakenOver', 'critical'],
  BackupCredentialsExposed: ['BackupCredentialsExposed', 'warning'],
  ResticOutdated: ['ResticOutdated', 'warning'],
  AutoscalerFailing: ['KubeHpaScalingInactive', 'warning'],
  AutoscalerAtMaximum: ['KubeHpaMaxedOut', 'warning'],
  LoadBalancerPending: ['KubeLoadBalancerPending', 'warning'],
  LoadBalancerUnreachable: ['LoadBalancerUnreachable', 'critical'],
  LoadBalancerAddressInUse: ['LoadBalancerAddressInUse', 'critical'],
  PublishedAddressLost: ['PublishedAddressLost', 'critical'],
  ServiceTooLarge: ['ServiceTooLarge', 'critical'],
  ExternalIPRefused: ['ExternalIPRefused', 'warning'],
  NetworkPolicyTooLarge: ['NetworkPolicyTooLarge', 'critical'],
  NetworkPolicyNotEnforced: ['NetworkPolicyNotEnforced', 'warning'],
  IngressNotServed: ['IngressNotServed', 'warning'],
  IngressBackendMissing: ['IngressBackendMissing', 'critical'],
  RouteNotServed: ['RouteNotServed', 'warning'],
  RouteBackendMissing: ['RouteBackendMissing', 'critical'],
  RouteFailing: ['RouteFailing', 'critical'],
  ServiceDown: ['ServiceDown', 'critical'],
  ServiceWithoutEndpoints: ['ServiceWithoutEndpoints', 'warning'],
  DomainTaken: ['DomainTaken', 'critical'],
  CertificateNotIssued: ['CertificateNotIssued', 'critical'],
  CertificateRenewalFailed: ['CertificateRenewalFailed', 'warning'],
  ChallengeFailing: ['ChallengeFailing', 'warning'],
  IssuerNotReady: ['IssuerNotReady', 'warning'],
  CertificateExpiring: ['CertificateExpiring', 'warning'],
  APIServiceDown: ['KubeAggregatedAPIDown', 'warning'],
  AccessNotReviewed: ['AccessNotReviewed', 'warning'],
  ObjectsNotMigrated: ['ObjectsNotMigrated', 'warning'],
  DeletionStuck: ['KubeDeletionStuck', 'warning'],
  OperatorFailing: ['OperatorFailing', 'warning'],
  HelmChartFailed: ['HelmChartFailed', 'warning'],
  SiteNotReserved: ['SiteNotReserved', 'warning'],
  ManifestFailed: ['ManifestFailed', 'warning'],
  LogSinkFailing: ['LogSinkFailing', 'warning'],
  LogSinkLagging: ['LogSinkLagging', 'warning'],
  AlertReceiverFailing: ['AlertReceiverFailing', 'warning'],
  SearchFailed: ['SearchFailed', 'critical'],
  CheckFailed: ['CheckFailed', 'warning'],
} as const satisfies Record<string, readonly [string, Severity]>;

export type ProblemReason = keyof typeof problemReasons;

/** The kind of an owner that is a component or process, not an API object. */
export const CONTROL_PLANE_KIND = 'ControlPlane';

export interface ProblemObject {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** One run of a container. */
export interface LogSource {
  readonly node: string;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  readonly attempt: number;
}

/** One thing that is wrong with one owner. Texts may contain anything that users and their programs wrote. */
export interface Problem {
  /** The top-level controller of the affected objects, or the object itself. */
  readonly owner: ProblemObject;
  readonly reason: ProblemReason;
  readonly alert: string;
  readonly severity: Severity;
  /** RFC 3339. */
  readonly since: string;
  readonly cause: string;
  /** The latest Event that explains the cause. */
  readonly event?: string | undefined;
  readonly advice: string;
  /** A command that shows more or fixes the problem. */
  readonly command: string;
  /** The first few of `count` affected objects. `cause` describes the first. */
  readonly objects: readonly ProblemObject[];
  readonly count: number;
  /** Absent if the user may not read the log, or the node did not reply. */
  readonly log?: (LogSource & { readonly lines: readonly string[] }) | undefined;
}

export interface ProblemList {
  readonly time: string;
  /** Sorted by urgency, with the problems of an owner next to each other. */
  readonly problems: readonly Problem[];
  /** The number of further problems that were left out. */
  readonly omitted: number;
  /** The resources that the user may list in no namespace of the query. Their problems are missing. */
  readonly forbidden: readonly string[];
}
