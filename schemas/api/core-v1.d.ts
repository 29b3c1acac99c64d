// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as metaV1 from './meta-v1.js';

export interface IAWSElasticBlockStoreVolumeSource {
  fsType?: string;
  partition?: number;
  readOnly?: boolean;
  volumeID: string;
}

export interface IAffinity {
  nodeAffinity?: INodeAffinity;
  podAffinity?: IPodAffinity;
  podAntiAffinity?: IPodAntiAffinity;
}

export interface IAppArmorProfile {
  localhostProfile?: string;
  type: 'Localhost' | 'RuntimeDefault' | 'Unconfined';
}

export interface IAttachedVolume {
  devicePath: string;
  name: string;
}

export interface IAzureDiskVolumeSource {
  cachingMode?: 'None' | 'ReadOnly' | 'ReadWrite';
  diskName: string;
  diskURI: string;
  fsType?: string;
  kind?: 'Dedicated' | 'Managed' | 'Shared';
  readOnly?: boolean;
}

export interface IAzureFilePersistentVolumeSource {
  readOnly?: boolean;
  secretName: string;
  secretNamespace?: string;
  shareName: string;
}

export interface IAzureFileVolumeSource {
  readOnly?: boolean;
  secretName: string;
  shareName: string;
}

export interface IBinding {
  apiVersion: 'v1';
  kind: 'Binding';
  metadata?: metaV1.IObjectMeta;
  target: IObjectReference;
}

export interface ICSIPersistentVolumeSource {
  controllerExpandSecretRef?: ISecretReference;
  controllerPublishSecretRef?: ISecretReference;
  driver: string;
  fsType?: string;
  nodeExpandSecretRef?: ISecretReference;
  nodePublishSecretRef?: ISecretReference;
  nodeStageSecretRef?: ISecretReference;
  readOnly?: boolean;
  volumeAttributes?: { [key: string]: string };
  volumeHandle: string;
}

export interface ICSIVolumeSource {
  driver: string;
  fsType?: string;
  nodePublishSecretRef?: ILocalObjectReference;
  readOnly?: boolean;
  volumeAttributes?: { [key: string]: string };
}

export interface ICapabilities {
  add?: string[];
  drop?: string[];
}

export interface ICephFSPersistentVolumeSource {
  monitors: string[];
  path?: string;
  readOnly?: boolean;
  secretFile?: string;
  secretRef?: ISecretReference;
  user?: string;
}

export interface ICephFSVolumeSource {
  monitors: string[];
  path?: string;
  readOnly?: boolean;
  secretFile?: string;
  secretRef?: ILocalObjectReference;
  user?: string;
}

export interface ICinderPersistentVolumeSource {
  fsType?: string;
  readOnly?: boolean;
  secretRef?: ISecretReference;
  volumeID: string;
}

export interface ICinderVolumeSource {
  fsType?: string;
  readOnly?: boolean;
  secretRef?: ILocalObjectReference;
  volumeID: string;
}

export interface IClientIPConfig {
  timeoutSeconds?: number;
}

export interface IClusterTrustBundleProjection {
  labelSelector?: metaV1.ILabelSelector;
  name?: string;
  optional?: boolean;
  path: string;
  signerName?: string;
  user?: number;
}

export interface IComponentCondition {
  error?: string;
  message?: string;
  status: string;
  type: string;
}

export interface IComponentStatus {
  apiVersion: 'v1';
  kind: 'ComponentStatus';
  conditions?: IComponentCondition[];
  metadata?: metaV1.IObjectMeta;
}

export interface IComponentStatusList {
  apiVersion: 'v1';
  kind: 'ComponentStatusList';
  items: IComponentStatus[];
  metadata?: metaV1.IListMeta;
}

export interface IConfigMap {
  apiVersion: 'v1';
  kind: 'ConfigMap';
  binaryData?: { [key: string]: string };
  data?: { [key: string]: string };
  immutable?: boolean;
  metadata?: metaV1.IObjectMeta;
}

export interface IConfigMapEnvSource {
  name?: string;
  optional?: boolean;
}

export interface IConfigMapKeySelector {
  key: string;
  name?: string;
  optional?: boolean;
}

export interface IConfigMapList {
  apiVersion: 'v1';
  kind: 'ConfigMapList';
  items: IConfigMap[];
  metadata?: metaV1.IListMeta;
}

export interface IConfigMapNodeConfigSource {
  kubeletConfigKey: string;
  name: string;
  namespace: string;
  resourceVersion?: string;
  uid?: string;
}

export interface IConfigMapProjection {
  items?: IKeyToPath[];
  name?: string;
  optional?: boolean;
}

export interface IConfigMapVolumeSource {
  defaultMode?: number;
  defaultUser?: number;
  items?: IKeyToPath[];
  name?: string;
  optional?: boolean;
}

export interface IContainer {
  args?: string[];
  command?: string[];
  env?: IEnvVar[];
  envFrom?: IEnvFromSource[];
  image?: string;
  imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  lifecycle?: ILifecycle;
  livenessProbe?: IProbe;
  name: string;
  ports?: IContainerPort[];
  readinessProbe?: IProbe;
  resizePolicy?: IContainerResizePolicy[];
  resources?: IResourceRequirements;
  restartPolicy?: string;
  restartPolicyRules?: IContainerRestartRule[];
  securityContext?: ISecurityContext;
  startupProbe?: IProbe;
  stdin?: boolean;
  stdinOnce?: boolean;
  terminationMessagePath?: string;
  terminationMessagePolicy?: 'FallbackToLogsOnError' | 'File';
  tty?: boolean;
  volumeDevices?: IVolumeDevice[];
  volumeMounts?: IVolumeMount[];
  workingDir?: string;
}

export interface IContainerExtendedResourceRequest {
  containerName: string;
  requestName: string;
  resourceName: string;
}

export interface IContainerImage {
  names?: string[];
  sizeBytes?: number;
}

export interface IContainerPort {
  containerPort: number;
  hostIP?: string;
  hostPort?: number;
  name?: string;
  protocol?: 'SCTP' | 'TCP' | 'UDP';
}

export interface IContainerResizePolicy {
  resourceName: string;
  restartPolicy: string;
}

export interface IContainerRestartRule {
  action: string;
  exitCodes?: IContainerRestartRuleOnExitCodes;
}

export interface IContainerRestartRuleOnExitCodes {
  operator: string;
  values?: number[];
}

export interface IContainerState {
  running?: IContainerStateRunning;
  terminated?: IContainerStateTerminated;
  waiting?: IContainerStateWaiting;
}

export interface IContainerStateRunning {
  startedAt?: string;
}

export interface IContainerStateTerminated {
  containerID?: string;
  exitCode: number;
  finishedAt?: string;
  message?: string;
  reason?: string;
  signal?: number;
  startedAt?: string;
}

export interface IContainerStateWaiting {
  message?: string;
  reason?: string;
}

export interface IContainerStatus {
  allocatedResources?: { [key: string]: number | string };
  allocatedResourcesStatus?: IResourceStatus[];
  containerID?: string;
  image: string;
  imageID: string;
  lastState?: IContainerState;
  name: string;
  ready: boolean;
  resources?: IResourceRequirements;
  restartCount: number;
  started?: boolean;
  state?: IContainerState;
  stopSignal?: 'SIGABRT' | 'SIGALRM' | 'SIGBUS' | 'SIGCHLD' | 'SIGCLD' | 'SIGCONT' | 'SIGFPE' | 'SIGHUP' | 'SIGILL' | 'SIGINT' | 'SIGIO' | 'SIGIOT' | 'SIGKILL' | 'SIGPIPE' | 'SIGPOLL' | 'SIGPROF' | 'SIGPWR' | 'SIGQUIT' | 'SIGRTMAX' | 'SIGRTMAX-1' | 'SIGRTMAX-10' | 'SIGRTMAX-11' | 'SIGRTMAX-12' | 'SIGRTMAX-13' | 'SIGRTMAX-14' | 'SIGRTMAX-2' | 'SIGRTMAX-3' | 'SIGRTMAX-4' | 'SIGRTMAX-5' | 'SIGRTMAX-6' | 'SIGRTMAX-7' | 'SIGRTMAX-8' | 'SIGRTMAX-9' | 'SIGRTMIN' | 'SIGRTMIN+1' | 'SIGRTMIN+10' | 'SIGRTMIN+11' | 'SIGRTMIN+12' | 'SIGRTMIN+13' | 'SIGRTMIN+14' | 'SIGRTMIN+15' | 'SIGRTMIN+2' | 'SIGRTMIN+3' | 'SIGRTMIN+4' | 'SIGRTMIN+5' | 'SIGRTMIN+6' | 'SIGRTMIN+7' | 'SIGRTMIN+8' | 'SIGRTMIN+9' | 'SIGSEGV' | 'SIGSTKFLT' | 'SIGSTOP' | 'SIGSYS' | 'SIGTERM' | 'SIGTRAP' | 'SIGTSTP' | 'SIGTTIN' | 'SIGTTOU' | 'SIGURG' | 'SIGUSR1' | 'SIGUSR2' | 'SIGVTALRM' | 'SIGWINCH' | 'SIGXCPU' | 'SIGXFSZ';
  user?: IContainerUser;
  volumeMounts?: IVolumeMountStatus[];
}

export interface IContainerUser {
  linux?: ILinuxContainerUser;
}

export interface IDaemonEndpoint {
  Port: number;
}

export interface IDownwardAPIProjection {
  items?: IDownwardAPIVolumeFile[];
}

export interface IDownwardAPIVolumeFile {
  fieldRef?: IObjectFieldSelector;
  mode?: number;
  path: string;
  resourceFieldRef?: IResourceFieldSelector;
  user?: number;
}

export interface IDownwardAPIVolumeSource {
  defaultMode?: number;
  defaultUser?: number;
  items?: IDownwardAPIVolumeFile[];
}

export interface IEmptyDirVolumeSource {
  medium?: string;
  mode?: number;
  sizeLimit?: number | string;
}

export interface IEndpointAddress {
  hostname?: string;
  ip: string;
  nodeName?: string;
  targetRef?: IObjectReference;
}

export interface IEndpointPort {
  appProtocol?: string;
  name?: string;
  port: number;
  protocol?: 'SCTP' | 'TCP' | 'UDP';
}

export interface IEndpointSubset {
  addresses?: IEndpointAddress[];
  notReadyAddresses?: IEndpointAddress[];
  ports?: IEndpointPort[];
}

export interface IEndpoints {
  apiVersion: 'v1';
  kind: 'Endpoints';
  metadata?: metaV1.IObjectMeta;
  subsets?: IEndpointSubset[];
}

export interface IEndpointsList {
  apiVersion: 'v1';
  kind: 'EndpointsList';
  items: IEndpoints[];
  metadata?: metaV1.IListMeta;
}

export interface IEnvFromSource {
  configMapRef?: IConfigMapEnvSource;
  prefix?: string;
  secretRef?: ISecretEnvSource;
}

export interface IEnvVar {
  name: string;
  value?: string;
  valueFrom?: IEnvVarSource;
}

export interface IEnvVarSource {
  configMapKeyRef?: IConfigMapKeySelector;
  fieldRef?: IObjectFieldSelector;
  fileKeyRef?: IFileKeySelector;
  resourceFieldRef?: IResourceFieldSelector;
  secretKeyRef?: ISecretKeySelector;
}

export interface IEphemeralContainer {
  args?: string[];
  command?: string[];
  env?: IEnvVar[];
  envFrom?: IEnvFromSource[];
  image?: string;
  imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  lifecycle?: ILifecycle;
  livenessProbe?: IProbe;
  name: string;
  ports?: IContainerPort[];
  readinessProbe?: IProbe;
  resizePolicy?: IContainerResizePolicy[];
  resources?: IResourceRequirements;
  restartPolicy?: string;
  restartPolicyRules?: IContainerRestartRule[];
  securityContext?: ISecurityContext;
  startupProbe?: IProbe;
  stdin?: boolean;
  stdinOnce?: boolean;
  targetContainerName?: string;
  terminationMessagePath?: string;
  terminationMessagePolicy?: 'FallbackToLogsOnError' | 'File';
  tty?: boolean;
  volumeDevices?: IVolumeDevice[];
  volumeMounts?: IVolumeMount[];
  workingDir?: string;
}

export interface IEphemeralVolumeSource {
  volumeClaimTemplate?: IPersistentVolumeClaimTemplate;
}

export interface IEvent {
  apiVersion: 'v1';
  kind: 'Event';
  action?: string;
  count?: number;
  eventTime?: string;
  firstTimestamp?: string;
  involvedObject: IObjectReference;
  lastTimestamp?: string;
  message?: string;
  metadata: metaV1.IObjectMeta;
  reason?: string;
  related?: IObjectReference;
  reportingComponent?: string;
  reportingInstance?: string;
  series?: IEventSeries;
  source?: IEventSource;
  type?: string;
}

export interface IEventList {
  apiVersion: 'v1';
  kind: 'EventList';
  items: IEvent[];
  metadata?: metaV1.IListMeta;
}

export interface IEventSeries {
  count?: number;
  lastObservedTime?: string;
}

export interface IEventSource {
  component?: string;
  host?: string;
}

export interface IEvictionResponder {
  name: string;
  priority: number;
}

export interface IExecAction {
  command?: string[];
}

export interface IFCVolumeSource {
  fsType?: string;
  lun?: number;
  readOnly?: boolean;
  targetWWNs?: string[];
  wwids?: string[];
}

export interface IFileKeySelector {
  key: string;
  optional?: boolean;
  path: string;
  volumeName: string;
}

export interface IFlexPersistentVolumeSource {
  driver: string;
  fsType?: string;
  options?: { [key: string]: string };
  readOnly?: boolean;
  secretRef?: ISecretReference;
}

export interface IFlexVolumeSource {
  driver: string;
  fsType?: string;
  options?: { [key: string]: string };
  readOnly?: boolean;
  secretRef?: ILocalObjectReference;
}

export interface IFlockerVolumeSource {
  datasetName?: string;
  datasetUUID?: string;
}

export interface IGCEPersistentDiskVolumeSource {
  fsType?: string;
  partition?: number;
  pdName: string;
  readOnly?: boolean;
}

export interface IGRPCAction {
  mode?: 'Plaintext' | 'TLS';
  port: number;
  service?: string;
}

export interface IGitRepoVolumeSource {
  directory?: string;
  repository: string;
  revision?: string;
}

export interface IGlusterfsPersistentVolumeSource {
  endpoints: string;
  endpointsNamespace?: string;
  path: string;
  readOnly?: boolean;
}

export interface IGlusterfsVolumeSource {
  endpoints: string;
  path: string;
  readOnly?: boolean;
}

export interface IHTTPGetAction {
  host?: string;
  httpHeaders?: IHTTPHeader[];
  path?: string;
  port: number | string;
  protocol?: 'HTTP1' | 'HTTP2';
  scheme?: 'HTTP' | 'HTTPS';
}

export interface IHTTPHeader {
  name: string;
  value: string;
}

export interface IHostAlias {
  hostnames?: string[];
  ip: string;
}

export interface IHostIP {
  ip: string;
}

export interface IHostPathVolumeSource {
  path: string;
  type?: '' | 'BlockDevice' | 'CharDevice' | 'Directory' | 'DirectoryOrCreate' | 'File' | 'FileOrCreate' | 'Socket';
}

export interface IISCSIPersistentVolumeSource {
  chapAuthDiscovery?: boolean;
  chapAuthSession?: boolean;
  fsType?: string;
  initiatorName?: string;
  iqn: string;
  iscsiInterface?: string;
  lun: number;
  portals?: string[];
  readOnly?: boolean;
  secretRef?: ISecretReference;
  targetPortal: string;
}

export interface IISCSIVolumeSource {
  chapAuthDiscovery?: boolean;
  chapAuthSession?: boolean;
  fsType?: string;
  initiatorName?: string;
  iqn: string;
  iscsiInterface?: string;
  lun: number;
  portals?: string[];
  readOnly?: boolean;
  secretRef?: ILocalObjectReference;
  targetPortal: string;
}

export interface IImageVolumeSource {
  pullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  reference?: string;
}

export interface IImageVolumeStatus {
  imageRef: string;
}

export interface IKeyToPath {
  key: string;
  mode?: number;
  path: string;
  user?: number;
}

export interface ILifecycle {
  postStart?: ILifecycleHandler;
  preStop?: ILifecycleHandler;
  stopSignal?: 'SIGABRT' | 'SIGALRM' | 'SIGBUS' | 'SIGCHLD' | 'SIGCLD' | 'SIGCONT' | 'SIGFPE' | 'SIGHUP' | 'SIGILL' | 'SIGINT' | 'SIGIO' | 'SIGIOT' | 'SIGKILL' | 'SIGPIPE' | 'SIGPOLL' | 'SIGPROF' | 'SIGPWR' | 'SIGQUIT' | 'SIGRTMAX' | 'SIGRTMAX-1' | 'SIGRTMAX-10' | 'SIGRTMAX-11' | 'SIGRTMAX-12' | 'SIGRTMAX-13' | 'SIGRTMAX-14' | 'SIGRTMAX-2' | 'SIGRTMAX-3' | 'SIGRTMAX-4' | 'SIGRTMAX-5' | 'SIGRTMAX-6' | 'SIGRTMAX-7' | 'SIGRTMAX-8' | 'SIGRTMAX-9' | 'SIGRTMIN' | 'SIGRTMIN+1' | 'SIGRTMIN+10' | 'SIGRTMIN+11' | 'SIGRTMIN+12' | 'SIGRTMIN+13' | 'SIGRTMIN+14' | 'SIGRTMIN+15' | 'SIGRTMIN+2' | 'SIGRTMIN+3' | 'SIGRTMIN+4' | 'SIGRTMIN+5' | 'SIGRTMIN+6' | 'SIGRTMIN+7' | 'SIGRTMIN+8' | 'SIGRTMIN+9' | 'SIGSEGV' | 'SIGSTKFLT' | 'SIGSTOP' | 'SIGSYS' | 'SIGTERM' | 'SIGTRAP' | 'SIGTSTP' | 'SIGTTIN' | 'SIGTTOU' | 'SIGURG' | 'SIGUSR1' | 'SIGUSR2' | 'SIGVTALRM' | 'SIGWINCH' | 'SIGXCPU' | 'SIGXFSZ';
}

export interface ILifecycleHandler {
  exec?: IExecAction;
  httpGet?: IHTTPGetAction;
  sleep?: ISleepAction;
  tcpSocket?: ITCPSocketAction;
}

export interface ILimitRange {
  apiVersion: 'v1';
  kind: 'LimitRange';
  metadata?: metaV1.IObjectMeta;
  spec?: ILimitRangeSpec;
}

export interface ILimitRangeItem {
  default?: { [key: string]: number | string };
  defaultRequest?: { [key: string]: number | string };
  max?: { [key: string]: number | string };
  maxLimitRequestRatio?: { [key: string]: number | string };
  min?: { [key: string]: number | string };
  type: string;
}

export interface ILimitRangeList {
  apiVersion: 'v1';
  kind: 'LimitRangeList';
  items: ILimitRange[];
  metadata?: metaV1.IListMeta;
}

export interface ILimitRangeSpec {
  limits: ILimitRangeItem[];
}

export interface ILinuxContainerUser {
  gid: number;
  supplementalGroups?: number[];
  uid: number;
}

export interface ILoadBalancerIngress {
  hostname?: string;
  ip?: string;
  ipMode?: string;
  ports?: IPortStatus[];
}

export interface ILoadBalancerStatus {
  ingress?: ILoadBalancerIngress[];
}

export interface ILocalObjectReference {
  name?: string;
}

export interface ILocalVolumeSource {
  fsType?: string;
  path: string;
}

export interface IModifyVolumeStatus {
  status: 'InProgress' | 'Infeasible' | 'Pending';
  targetVolumeAttributesClassName?: string;
}

export interface INFSVolumeSource {
  path: string;
  readOnly?: boolean;
  server: string;
}

export interface INamespace {
  apiVersion: 'v1';
  kind: 'Namespace';
  metadata?: metaV1.IObjectMeta;
  spec?: INamespaceSpec;
  status?: INamespaceStatus;
}

export interface INamespaceCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface INamespaceList {
  apiVersion: 'v1';
  kind: 'NamespaceList';
  items: INamespace[];
  metadata?: metaV1.IListMeta;
}

export interface INamespaceSpec {
  finalizers?: string[];
}

export interface INamespaceStatus {
  conditions?: INamespaceCondition[];
  phase?: 'Active' | 'Terminating';
}

export interface INode {
  apiVersion: 'v1';
  kind: 'Node';
  metadata?: metaV1.IObjectMeta;
  spec?: INodeSpec;
  status?: INodeStatus;
}

export interface INodeAddress {
  address: string;
  type: string;
}

export interface INodeAffinity {
  preferredDuringSchedulingIgnoredDuringExecution?: IPreferredSchedulingTerm[];
  requiredDuringSchedulingIgnoredDuringExecution?: INodeSelector;
}

export interface INodeAllocatableMappedResources {
  name: string;
  quantity: number | string;
}

export interface INodeAllocatableOverheadResources {
  name: string;
  perContainer?: number | string;
  perPod?: number | string;
}

export interface INodeAllocatableResourceClaimStatus {
  containers?: string[];
  mapping?: INodeAllocatableMappedResources[];
  overhead?: INodeAllocatableOverheadResources[];
  resourceClaimName: string;
}

export interface INodeCondition {
  lastHeartbeatTime?: string;
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface INodeConfigSource {
  configMap?: IConfigMapNodeConfigSource;
}

export interface INodeConfigStatus {
  active?: INodeConfigSource;
  assigned?: INodeConfigSource;
  error?: string;
  lastKnownGood?: INodeConfigSource;
}

export interface INodeDaemonEndpoints {
  kubeletEndpoint?: IDaemonEndpoint;
}

export interface INodeFeatures {
  supplementalGroupsPolicy?: boolean;
}

export interface INodeList {
  apiVersion: 'v1';
  kind: 'NodeList';
  items: INode[];
  metadata?: metaV1.IListMeta;
}

export interface INodePodPreemptionPolicy {
  disableResizePreemption?: string[];
}

export interface INodeRuntimeHandler {
  features?: INodeRuntimeHandlerFeatures;
  name?: string;
}

export interface INodeRuntimeHandlerFeatures {
  recursiveReadOnlyMounts?: boolean;
  userNamespaces?: boolean;
}

export interface INodeSelector {
  nodeSelectorTerms: INodeSelectorTerm[];
}

export interface INodeSelectorRequirement {
  key: string;
  operator: 'DoesNotExist' | 'Exists' | 'Gt' | 'In' | 'Lt' | 'NotIn';
  values?: string[];
}

export interface INodeSelectorTerm {
  matchExpressions?: INodeSelectorRequirement[];
  matchFields?: INodeSelectorRequirement[];
}

export interface INodeSpec {
  configSource?: INodeConfigSource;
  externalID?: string;
  podCIDR?: string;
  podCIDRs?: string[];
  podPreemptionPolicy?: INodePodPreemptionPolicy;
  providerID?: string;
  taints?: ITaint[];
  unschedulable?: boolean;
}

export interface INodeStatus {
  addresses?: INodeAddress[];
  allocatable?: { [key: string]: number | string };
  capacity?: { [key: string]: number | string };
  conditions?: INodeCondition[];
  config?: INodeConfigStatus;
  daemonEndpoints?: INodeDaemonEndpoints;
  declaredFeatures?: string[];
  features?: INodeFeatures;
  images?: IContainerImage[];
  nodeInfo?: INodeSystemInfo;
  phase?: 'Pending' | 'Running' | 'Terminated';
  runtimeHandlers?: INodeRuntimeHandler[];
  volumesAttached?: IAttachedVolume[];
  volumesInUse?: string[];
}

export interface INodeSwapStatus {
  capacity?: number;
}

export interface INodeSystemInfo {
  architecture: string;
  bootID: string;
  containerRuntimeVersion: string;
  kernelVersion: string;
  kubeProxyVersion: string;
  kubeletVersion: string;
  machineID: string;
  operatingSystem: string;
  osImage: string;
  runningInUserNamespace?: boolean;
  swap?: INodeSwapStatus;
  systemUUID: string;
}

export interface IObjectFieldSelector {
  apiVersion?: string;
  fieldPath: string;
}

export interface IObjectReference {
  apiVersion?: string;
  fieldPath?: string;
  kind?: string;
  name?: string;
  namespace?: string;
  resourceVersion?: string;
  uid?: string;
}

export interface IPersistentVolume {
  apiVersion: 'v1';
  kind: 'PersistentVolume';
  metadata?: metaV1.IObjectMeta;
  spec?: IPersistentVolumeSpec;
  status?: IPersistentVolumeStatus;
}

export interface IPersistentVolumeClaim {
  apiVersion: 'v1';
  kind: 'PersistentVolumeClaim';
  metadata?: metaV1.IObjectMeta;
  spec?: IPersistentVolumeClaimSpec;
  status?: IPersistentVolumeClaimStatus;
}

export interface IPersistentVolumeClaimCondition {
  lastProbeTime?: string;
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IPersistentVolumeClaimList {
  apiVersion: 'v1';
  kind: 'PersistentVolumeClaimList';
  items: IPersistentVolumeClaim[];
  metadata?: metaV1.IListMeta;
}

export interface IPersistentVolumeClaimSpec {
  accessModes?: ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[];
  dataSource?: ITypedLocalObjectReference;
  dataSourceRef?: ITypedObjectReference;
  resources?: IVolumeResourceRequirements;
  selector?: metaV1.ILabelSelector;
  storageClassName?: string;
  volumeAttributesClassName?: string;
  volumeMode?: 'Block' | 'Filesystem';
  volumeName?: string;
}

export interface IPersistentVolumeClaimStatus {
  accessModes?: ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[];
  allocatedResourceStatuses?: { [key: string]: 'ControllerResizeInProgress' | 'ControllerResizeInfeasible' | 'NodeResizeInProgress' | 'NodeResizeInfeasible' | 'NodeResizePending' };
  allocatedResources?: { [key: string]: number | string };
  capacity?: { [key: string]: number | string };
  conditions?: IPersistentVolumeClaimCondition[];
  currentVolumeAttributesClassName?: string;
  healthStatus?: IVolumeHealthStatus;
  modifyVolumeStatus?: IModifyVolumeStatus;
  phase?: 'Bound' | 'Lost' | 'Pending';
}

export interface IPersistentVolumeClaimTemplate {
  metadata?: metaV1.IObjectMeta;
  spec: IPersistentVolumeClaimSpec;
}

export interface IPersistentVolumeClaimVolumeSource {
  claimName: string;
  readOnly?: boolean;
}

export interface IPersistentVolumeList {
  apiVersion: 'v1';
  kind: 'PersistentVolumeList';
  items: IPersistentVolume[];
  metadata?: metaV1.IListMeta;
}

export interface IPersistentVolumeSpec {
  accessModes?: ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[];
  awsElasticBlockStore?: IAWSElasticBlockStoreVolumeSource;
  azureDisk?: IAzureDiskVolumeSource;
  azureFile?: IAzureFilePersistentVolumeSource;
  capacity?: { [key: string]: number | string };
  cephfs?: ICephFSPersistentVolumeSource;
  cinder?: ICinderPersistentVolumeSource;
  claimRef?: IObjectReference;
  csi?: ICSIPersistentVolumeSource;
  fc?: IFCVolumeSource;
  flexVolume?: IFlexPersistentVolumeSource;
  flocker?: IFlockerVolumeSource;
  gcePersistentDisk?: IGCEPersistentDiskVolumeSource;
  glusterfs?: IGlusterfsPersistentVolumeSource;
  hostPath?: IHostPathVolumeSource;
  iscsi?: IISCSIPersistentVolumeSource;
  local?: ILocalVolumeSource;
  mountOptions?: string[];
  nfs?: INFSVolumeSource;
  nodeAffinity?: IVolumeNodeAffinity;
  persistentVolumeReclaimPolicy?: 'Delete' | 'Recycle' | 'Retain';
  photonPersistentDisk?: IPhotonPersistentDiskVolumeSource;
  portworxVolume?: IPortworxVolumeSource;
  quobyte?: IQuobyteVolumeSource;
  rbd?: IRBDPersistentVolumeSource;
  scaleIO?: IScaleIOPersistentVolumeSource;
  storageClassName?: string;
  storageos?: IStorageOSPersistentVolumeSource;
  volumeAttributesClassName?: string;
  volumeMode?: 'Block' | 'Filesystem';
  vsphereVolume?: IVsphereVirtualDiskVolumeSource;
}

export interface IPersistentVolumeStatus {
  lastPhaseTransitionTime?: string;
  message?: string;
  phase?: 'Available' | 'Bound' | 'Failed' | 'Pending' | 'Released';
  reason?: string;
}

export interface IPhotonPersistentDiskVolumeSource {
  fsType?: string;
  pdID: string;
}

export interface IPod {
  apiVersion: 'v1';
  kind: 'Pod';
  metadata?: metaV1.IObjectMeta;
  spec?: IPodSpec;
  status?: IPodStatus;
}

export interface IPodAffinity {
  preferredDuringSchedulingIgnoredDuringExecution?: IWeightedPodAffinityTerm[];
  requiredDuringSchedulingIgnoredDuringExecution?: IPodAffinityTerm[];
}

export interface IPodAffinityTerm {
  labelSelector?: metaV1.ILabelSelector;
  matchLabelKeys?: string[];
  mismatchLabelKeys?: string[];
  namespaceSelector?: metaV1.ILabelSelector;
  namespaces?: string[];
  topologyKey: string;
}

export interface IPodAntiAffinity {
  preferredDuringSchedulingIgnoredDuringExecution?: IWeightedPodAffinityTerm[];
  requiredDuringSchedulingIgnoredDuringExecution?: IPodAffinityTerm[];
}

export interface IPodCertificateProjection {
  certificateChainPath?: string;
  credentialBundlePath?: string;
  keyPath?: string;
  keyType: string;
  maxExpirationSeconds?: number;
  signerName: string;
  user?: number;
  userAnnotations?: { [key: string]: string };
}

export interface IPodCondition {
  lastProbeTime?: string;
  lastTransitionTime?: string;
  message?: string;
  observedGeneration?: number;
  reason?: string;
  status: string;
  type: string;
}

export interface IPodDNSConfig {
  nameservers?: string[];
  options?: IPodDNSConfigOption[];
  searches?: string[];
}

export interface IPodDNSConfigOption {
  name?: string;
  value?: string;
}

export interface IPodExtendedResourceClaimStatus {
  requestMappings: IContainerExtendedResourceRequest[];
  resourceClaimName: string;
}

export interface IPodIP {
  ip: string;
}

export interface IPodList {
  apiVersion: 'v1';
  kind: 'PodList';
  items: IPod[];
  metadata?: metaV1.IListMeta;
}

export interface IPodOS {
  name: string;
}

export interface IPodReadinessGate {
  conditionType: string;
}

export interface IPodResourceClaim {
  name: string;
  resourceClaimName?: string;
  resourceClaimTemplateName?: string;
}

export interface IPodResourceClaimStatus {
  name: string;
  resourceClaimName?: string;
}

export interface IPodSchedulingGate {
  name: string;
}

export interface IPodSchedulingGroup {
  podGroupName?: string;
}

export interface IPodSecurityContext {
  appArmorProfile?: IAppArmorProfile;
  fsGroup?: number;
  fsGroupChangePolicy?: 'Always' | 'OnRootMismatch';
  runAsGroup?: number;
  runAsNonRoot?: boolean;
  runAsUser?: number;
  seLinuxChangePolicy?: string;
  seLinuxOptions?: ISELinuxOptions;
  seccompProfile?: ISeccompProfile;
  supplementalGroups?: number[];
  supplementalGroupsPolicy?: 'Merge' | 'Strict';
  sysctls?: ISysctl[];
  windowsOptions?: IWindowsSecurityContextOptions;
}

export interface IPodSpec {
  activeDeadlineSeconds?: number;
  affinity?: IAffinity;
  automountServiceAccountToken?: boolean;
  containers: IContainer[];
  dnsConfig?: IPodDNSConfig;
  dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None';
  enableServiceLinks?: boolean;
  ephemeralContainers?: IEphemeralContainer[];
  evictionResponders?: IEvictionResponder[];
  hostAliases?: IHostAlias[];
  hostIPC?: boolean;
  hostNetwork?: boolean;
  hostPID?: boolean;
  hostUsers?: boolean;
  hostname?: string;
  hostnameOverride?: string;
  imagePullSecrets?: ILocalObjectReference[];
  initContainers?: IContainer[];
  nodeName?: string;
  nodeSelector?: { [key: string]: string };
  os?: IPodOS;
  overhead?: { [key: string]: number | string };
  preemptionPolicy?: 'Never' | 'PreemptLowerPriority';
  priority?: number;
  priorityClassName?: string;
  readinessGates?: IPodReadinessGate[];
  resourceClaims?: IPodResourceClaim[];
  resources?: IResourceRequirements;
  restartPolicy?: 'Always' | 'Never' | 'OnFailure';
  runtimeClassName?: string;
  schedulerName?: string;
  schedulingGates?: IPodSchedulingGate[];
  schedulingGroup?: IPodSchedulingGroup;
  securityContext?: IPodSecurityContext;
  serviceAccount?: string;
  serviceAccountName?: string;
  setHostnameAsFQDN?: boolean;
  shareProcessNamespace?: boolean;
  subdomain?: string;
  terminationGracePeriodSeconds?: number;
  tolerations?: IToleration[];
  topologySpreadConstraints?: ITopologySpreadConstraint[];
  volumes?: IVolume[];
}

export interface IPodStatus {
  allocatedResources?: { [key: string]: number | string };
  conditions?: IPodCondition[];
  containerStatuses?: IContainerStatus[];
  ephemeralContainerStatuses?: IContainerStatus[];
  extendedResourceClaimStatus?: IPodExtendedResourceClaimStatus;
  hostIP?: string;
  hostIPs?: IHostIP[];
  initContainerStatuses?: IContainerStatus[];
  message?: string;
  nodeAllocatableResourceClaimStatuses?: INodeAllocatableResourceClaimStatus[];
  nominatedNodeName?: string;
  observedGeneration?: number;
  phase?: 'Failed' | 'Pending' | 'Running' | 'Succeeded' | 'Unknown';
  podIP?: string;
  podIPs?: IPodIP[];
  qosClass?: 'BestEffort' | 'Burstable' | 'Guaranteed';
  reason?: string;
  resize?: string;
  resourceClaimStatuses?: IPodResourceClaimStatus[];
  resources?: IResourceRequirements;
  startTime?: string;
  volumeHealth?: IPodVolumeHealth[];
}

export interface IPodTemplate {
  apiVersion: 'v1';
  kind: 'PodTemplate';
  metadata?: metaV1.IObjectMeta;
  template?: IPodTemplateSpec;
}

export interface IPodTemplateList {
  apiVersion: 'v1';
  kind: 'PodTemplateList';
  items: IPodTemplate[];
  metadata?: metaV1.IListMeta;
}

export interface IPodTemplateSpec {
  metadata?: metaV1.IObjectMeta;
  spec?: IPodSpec;
}

export interface IPodVolumeHealth {
  healthConditions?: IVolumeHealthCondition[];
  lastTransitionTime?: string;
  name: string;
}

export interface IPortStatus {
  error?: string;
  port: number;
  protocol: 'SCTP' | 'TCP' | 'UDP';
}

export interface IPortworxVolumeSource {
  fsType?: string;
  readOnly?: boolean;
  volumeID: string;
}

export interface IPreferredSchedulingTerm {
  preference: INodeSelectorTerm;
  weight: number;
}

export interface IProbe {
  exec?: IExecAction;
  failureThreshold?: number;
  grpc?: IGRPCAction;
  httpGet?: IHTTPGetAction;
  initialDelaySeconds?: number;
  periodSeconds?: number;
  successThreshold?: number;
  tcpSocket?: ITCPSocketAction;
  terminationGracePeriodSeconds?: number;
  timeoutSeconds?: number;
}

export interface IProjectedVolumeSource {
  defaultMode?: number;
  defaultUser?: number;
  sources?: IVolumeProjection[];
}

export interface IQuobyteVolumeSource {
  group?: string;
  readOnly?: boolean;
  registry: string;
  tenant?: string;
  user?: string;
  volume: string;
}

export interface IRBDPersistentVolumeSource {
  fsType?: string;
  image: string;
  keyring?: string;
  monitors: string[];
  pool?: string;
  readOnly?: boolean;
  secretRef?: ISecretReference;
  user?: string;
}

export interface IRBDVolumeSource {
  fsType?: string;
  image: string;
  keyring?: string;
  monitors: string[];
  pool?: string;
  readOnly?: boolean;
  secretRef?: ILocalObjectReference;
  user?: string;
}

export interface IReplicationController {
  apiVersion: 'v1';
  kind: 'ReplicationController';
  metadata?: metaV1.IObjectMeta;
  spec?: IReplicationControllerSpec;
  status?: IReplicationControllerStatus;
}

export interface IReplicationControllerCondition {
  lastTransitionTime?: string;
  message?: string;
  reason?: string;
  status: string;
  type: string;
}

export interface IReplicationControllerList {
  apiVersion: 'v1';
  kind: 'ReplicationControllerList';
  items: IReplicationController[];
  metadata?: metaV1.IListMeta;
}

export interface IReplicationControllerSpec {
  minReadySeconds?: number;
  replicas?: number;
  selector?: { [key: string]: string };
  template?: IPodTemplateSpec;
}

export interface IReplicationControllerStatus {
  availableReplicas?: number;
  conditions?: IReplicationControllerCondition[];
  fullyLabeledReplicas?: number;
  observedGeneration?: number;
  readyReplicas?: number;
  replicas: number;
}

export interface IResourceClaim {
  name: string;
  request?: string;
}

export interface IResourceFieldSelector {
  containerName?: string;
  divisor?: number | string;
  resource: string;
}

export interface IResourceHealth {
  health?: string;
  message?: string;
  resourceID: string;
}

export interface IResourceQuota {
  apiVersion: 'v1';
  kind: 'ResourceQuota';
  metadata?: metaV1.IObjectMeta;
  spec?: IResourceQuotaSpec;
  status?: IResourceQuotaStatus;
}

export interface IResourceQuotaList {
  apiVersion: 'v1';
  kind: 'ResourceQuotaList';
  items: IResourceQuota[];
  metadata?: metaV1.IListMeta;
}

export interface IResourceQuotaSpec {
  hard?: { [key: string]: number | string };
  scopeSelector?: IScopeSelector;
  scopes?: ('BestEffort' | 'CrossNamespacePodAffinity' | 'NotBestEffort' | 'NotTerminating' | 'PriorityClass' | 'Terminating' | 'VolumeAttributesClass')[];
}

export interface IResourceQuotaStatus {
  hard?: { [key: string]: number | string };
  used?: { [key: string]: number | string };
}

export interface IResourceRequirements {
  claims?: IResourceClaim[];
  limits?: { [key: string]: number | string };
  requests?: { [key: string]: number | string };
}

export interface IResourceStatus {
  name: string;
  resources?: IResourceHealth[];
}

export interface ISELinuxOptions {
  level?: string;
  role?: string;
  type?: string;
  user?: string;
}

export interface IScaleIOPersistentVolumeSource {
  fsType?: string;
  gateway: string;
  protectionDomain?: string;
  readOnly?: boolean;
  secretRef: ISecretReference;
  sslEnabled?: boolean;
  storageMode?: string;
  storagePool?: string;
  system: string;
  volumeName?: string;
}

export interface IScaleIOVolumeSource {
  fsType?: string;
  gateway: string;
  protectionDomain?: string;
  readOnly?: boolean;
  secretRef: ILocalObjectReference;
  sslEnabled?: boolean;
  storageMode?: string;
  storagePool?: string;
  system: string;
  volumeName?: string;
}

export interface IScopeSelector {
  matchExpressions?: IScopedResourceSelectorRequirement[];
}

export interface IScopedResourceSelectorRequirement {
  operator: 'DoesNotExist' | 'Exists' | 'In' | 'NotIn';
  scopeName: 'BestEffort' | 'CrossNamespacePodAffinity' | 'NotBestEffort' | 'NotTerminating' | 'PriorityClass' | 'Terminating' | 'VolumeAttributesClass';
  values?: string[];
}

export interface ISeccompProfile {
  localhostProfile?: string;
  type: 'Localhost' | 'RuntimeDefault' | 'Unconfined';
}

export interface ISecret {
  apiVersion: 'v1';
  kind: 'Secret';
  data?: { [key: string]: string };
  immutable?: boolean;
  metadata?: metaV1.IObjectMeta;
  stringData?: { [key: string]: string };
  type?: string;
}

export interface ISecretEnvSource {
  name?: string;
  optional?: boolean;
}

export interface ISecretKeySelector {
  key: string;
  name?: string;
  optional?: boolean;
}

export interface ISecretList {
  apiVersion: 'v1';
  kind: 'SecretList';
  items: ISecret[];
  metadata?: metaV1.IListMeta;
}

export interface ISecretProjection {
  items?: IKeyToPath[];
  name?: string;
  optional?: boolean;
}

export interface ISecretReference {
  name?: string;
  namespace?: string;
}

export interface ISecretVolumeSource {
  defaultMode?: number;
  defaultUser?: number;
  items?: IKeyToPath[];
  optional?: boolean;
  secretName?: string;
}

export interface ISecurityContext {
  allowPrivilegeEscalation?: boolean;
  appArmorProfile?: IAppArmorProfile;
  capabilities?: ICapabilities;
  privileged?: boolean;
  procMount?: 'Default' | 'Unmasked';
  readOnlyRootFilesystem?: boolean;
  runAsGroup?: number;
  runAsNonRoot?: boolean;
  runAsUser?: number;
  seLinuxOptions?: ISELinuxOptions;
  seccompProfile?: ISeccompProfile;
  windowsOptions?: IWindowsSecurityContextOptions;
}

export interface IService {
  apiVersion: 'v1';
  kind: 'Service';
  metadata?: metaV1.IObjectMeta;
  spec?: IServiceSpec;
  status?: IServiceStatus;
}

export interface IServiceAccount {
  apiVersion: 'v1';
  kind: 'ServiceAccount';
  automountServiceAccountToken?: boolean;
  imagePullSecrets?: ILocalObjectReference[];
  metadata?: metaV1.IObjectMeta;
  secrets?: IObjectReference[];
}

export interface IServiceAccountList {
  apiVersion: 'v1';
  kind: 'ServiceAccountList';
  items: IServiceAccount[];
  metadata?: metaV1.IListMeta;
}

export interface IServiceAccountTokenProjection {
  audience?: string;
  expirationSeconds?: number;
  path: string;
  user?: number;
}

export interface IServiceList {
  apiVersion: 'v1';
  kind: 'ServiceList';
  items: IService[];
  metadata?: metaV1.IListMeta;
}

export interface IServicePort {
  appProtocol?: string;
  name?: string;
  nodePort?: number;
  port: number;
  protocol?: 'SCTP' | 'TCP' | 'UDP';
  targetPort?: number | string;
}

export interface IServiceSpec {
  allocateLoadBalancerNodePorts?: boolean;
  clusterIP?: string;
  clusterIPs?: string[];
  externalIPs?: string[];
  externalName?: string;
  externalTrafficPolicy?: 'Cluster' | 'Local';
  healthCheckNodePort?: number;
  internalTrafficPolicy?: 'Cluster' | 'Local';
  ipFamilies?: ('' | 'IPv4' | 'IPv6')[];
  ipFamilyPolicy?: 'PreferDualStack' | 'RequireDualStack' | 'SingleStack';
  loadBalancerClass?: string;
  loadBalancerIP?: string;
  loadBalancerSourceRanges?: string[];
  ports?: IServicePort[];
  publishNotReadyAddresses?: boolean;
  selector?: { [key: string]: string };
  sessionAffinity?: 'ClientIP' | 'None';
  sessionAffinityConfig?: ISessionAffinityConfig;
  trafficDistribution?: string;
  type?: 'ClusterIP' | 'ExternalName' | 'LoadBalancer' | 'NodePort';
}

export interface IServiceStatus {
  conditions?: metaV1.ICondition[];
  loadBalancer?: ILoadBalancerStatus;
}

export interface ISessionAffinityConfig {
  clientIP?: IClientIPConfig;
}

export interface ISleepAction {
  seconds: number;
}

export interface IStorageOSPersistentVolumeSource {
  fsType?: string;
  readOnly?: boolean;
  secretRef?: IObjectReference;
  volumeName?: string;
  volumeNamespace?: string;
}

export interface IStorageOSVolumeSource {
  fsType?: string;
  readOnly?: boolean;
  secretRef?: ILocalObjectReference;
  volumeName?: string;
  volumeNamespace?: string;
}

export interface ISysctl {
  name: string;
  value: string;
}

export interface ITCPSocketAction {
  host?: string;
  port: number | string;
}

export interface ITaint {
  effect: 'NoExecute' | 'NoSchedule' | 'PreferNoSchedule';
  key: string;
  timeAdded?: string;
  value?: string;
}

export interface IToleration {
  effect?: 'NoExecute' | 'NoSchedule' | 'PreferNoSchedule';
  key?: string;
  operator?: 'Equal' | 'Exists' | 'Gt' | 'Lt';
  tolerationSeconds?: number;
  value?: string;
}

export interface ITopologySelectorLabelRequirement {
  key: string;
  values: string[];
}

export interface ITopologySelectorTerm {
  matchLabelExpressions?: ITopologySelectorLabelRequirement[];
}

export interface ITopologySpreadConstraint {
  labelSelector?: metaV1.ILabelSelector;
  matchLabelKeys?: string[];
  maxSkew: number;
  minDomains?: number;
  nodeAffinityPolicy?: 'Honor' | 'Ignore';
  nodeTaintsPolicy?: 'Honor' | 'Ignore';
  topologyKey: string;
  whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway';
}

export interface ITypedLocalObjectReference {
  apiGroup?: string;
  kind: string;
  name: string;
}

export interface ITypedObjectReference {
  apiGroup?: string;
  kind: string;
  name: string;
  namespace?: string;
}

export interface IVolume {
  awsElasticBlockStore?: IAWSElasticBlockStoreVolumeSource;
  azureDisk?: IAzureDiskVolumeSource;
  azureFile?: IAzureFileVolumeSource;
  cephfs?: ICephFSVolumeSource;
  cinder?: ICinderVolumeSource;
  configMap?: IConfigMapVolumeSource;
  csi?: ICSIVolumeSource;
  downwardAPI?: IDownwardAPIVolumeSource;
  emptyDir?: IEmptyDirVolumeSource;
  ephemeral?: IEphemeralVolumeSource;
  fc?: IFCVolumeSource;
  flexVolume?: IFlexVolumeSource;
  flocker?: IFlockerVolumeSource;
  gcePersistentDisk?: IGCEPersistentDiskVolumeSource;
  gitRepo?: IGitRepoVolumeSource;
  glusterfs?: IGlusterfsVolumeSource;
  hostPath?: IHostPathVolumeSource;
  image?: IImageVolumeSource;
  iscsi?: IISCSIVolumeSource;
  name: string;
  nfs?: INFSVolumeSource;
  persistentVolumeClaim?: IPersistentVolumeClaimVolumeSource;
  photonPersistentDisk?: IPhotonPersistentDiskVolumeSource;
  portworxVolume?: IPortworxVolumeSource;
  projected?: IProjectedVolumeSource;
  quobyte?: IQuobyteVolumeSource;
  rbd?: IRBDVolumeSource;
  scaleIO?: IScaleIOVolumeSource;
  secret?: ISecretVolumeSource;
  storageos?: IStorageOSVolumeSource;
  vsphereVolume?: IVsphereVirtualDiskVolumeSource;
}

export interface IVolumeDevice {
  devicePath: string;
  name: string;
}

export interface IVolumeHealthCondition {
  message?: string;
  reason: string;
  status: 'DataLoss' | 'Degraded' | 'Inaccessible';
}

export interface IVolumeHealthStatus {
  healthConditions?: IVolumeHealthCondition[];
  lastTransitionTime?: string;
}

export interface IVolumeMount {
  bindMountOptions?: string[];
  mountPath: string;
  mountPropagation?: 'Bidirectional' | 'HostToContainer' | 'None';
  name: string;
  readOnly?: boolean;
  recursiveReadOnly?: string;
  subPath?: string;
  subPathExpr?: string;
}

export interface IVolumeMountStatus {
  mountPath: string;
  name: string;
  readOnly?: boolean;
  recursiveReadOnly?: string;
  volumeStatus?: IVolumeStatus;
}

export interface IVolumeNodeAffinity {
  required?: INodeSelector;
}

export interface IVolumeProjection {
  clusterTrustBundle?: IClusterTrustBundleProjection;
  configMap?: IConfigMapProjection;
  downwardAPI?: IDownwardAPIProjection;
  podCertificate?: IPodCertificateProjection;
  secret?: ISecretProjection;
  serviceAccountToken?: IServiceAccountTokenProjection;
}

export interface IVolumeResourceRequirements {
  limits?: { [key: string]: number | string };
  requests?: { [key: string]: number | string };
}

export interface IVolumeStatus {
  image?: IImageVolumeStatus;
}

export interface IVsphereVirtualDiskVolumeSource {
  fsType?: string;
  storagePolicyID?: string;
  storagePolicyName?: string;
  volumePath: string;
}

export interface IWeightedPodAffinityTerm {
  podAffinityTerm: IPodAffinityTerm;
  weight: number;
}

export interface IWindowsSecurityContextOptions {
  gmsaCredentialSpec?: string;
  gmsaCredentialSpecName?: string;
  hostProcess?: boolean;
  runAsUserName?: string;
}
