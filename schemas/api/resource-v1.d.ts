// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IAllocatedDeviceStatus {
  conditions?: metaV1.ICondition[];
  data?: unknown;
  device: string;
  driver: string;
  networkData?: INetworkDeviceData;
  pool: string;
  shareID?: string;
}

export interface IAllocationResult {
  allocationTimestamp?: string;
  devices?: IDeviceAllocationResult;
  nodeSelector?: coreV1.INodeSelector;
}

export interface ICELDeviceSelector {
  expression: string;
}

export interface ICapacityRequestPolicy {
  default?: number | string;
  validRange?: ICapacityRequestPolicyRange;
  validValues?: (number | string)[];
}

export interface ICapacityRequestPolicyRange {
  max?: number | string;
  min: number | string;
  step?: number | string;
}

export interface ICapacityRequirements {
  requests?: { [key: string]: number | string };
}

export interface ICounter {
  value: number | string;
}

export interface ICounterSet {
  counters: { [key: string]: ICounter };
  name: string;
}

export interface IDevice {
  allNodes?: boolean;
  allowMultipleAllocations?: boolean;
  attributes?: { [key: string]: IDeviceAttribute };
  bindingConditions?: string[];
  bindingFailureConditions?: string[];
  bindsToNode?: boolean;
  capacity?: { [key: string]: IDeviceCapacity };
  consumesCounters?: IDeviceCounterConsumption[];
  name: string;
  nodeAllocatableResources?: { [key: string]: INodeAllocatableResource };
  nodeName?: string;
  nodeSelector?: coreV1.INodeSelector;
  taints?: IDeviceTaint[];
}

export interface IDeviceAllocationConfiguration {
  opaque?: IOpaqueDeviceConfiguration;
  requests?: string[];
  source: 'FromClaim' | 'FromClass';
}

export interface IDeviceAllocationResult {
  config?: IDeviceAllocationConfiguration[];
  results?: IDeviceRequestAllocationResult[];
}

export interface IDeviceAttribute {
  bool?: boolean;
  bools?: boolean[];
  int?: number;
  ints?: number[];
  string?: string;
  strings?: string[];
  version?: string;
  versions?: string[];
}

export interface IDeviceCapacity {
  requestPolicy?: ICapacityRequestPolicy;
  value: number | string;
}

export interface IDeviceClaim {
  config?: IDeviceClaimConfiguration[];
  constraints?: IDeviceConstraint[];
  requests?: IDeviceRequest[];
}

export interface IDeviceClaimConfiguration {
  opaque?: IOpaqueDeviceConfiguration;
  requests?: string[];
}

export interface IDeviceClass {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'DeviceClass';
  metadata?: metaV1.IObjectMeta;
  spec?: IDeviceClassSpec;
}

export interface IDeviceClassConfiguration {
  opaque?: IOpaqueDeviceConfiguration;
}

export interface IDeviceClassList {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'DeviceClassList';
  items: IDeviceClass[];
  metadata?: metaV1.IListMeta;
}

export interface IDeviceClassSpec {
  config?: IDeviceClassConfiguration[];
  extendedResourceName?: string;
  selectors?: IDeviceSelector[];
}

export interface IDeviceConstraint {
  distinctAttribute?: string;
  matchAttribute?: string;
  requests?: string[];
}

export interface IDeviceCounterConsumption {
  compatibilityGroups?: string[];
  counterSet: string;
  counters: { [key: string]: ICounter };
}

export interface IDeviceDerivedAttribute {
  expression: string;
  name: string;
}

export interface IDeviceRequest {
  exactly?: IExactDeviceRequest;
  firstAvailable?: IDeviceSubRequest[];
  name: string;
}

export interface IDeviceRequestAllocationResult {
  adminAccess?: boolean;
  bindingConditions?: string[];
  bindingFailureConditions?: string[];
  consumedCapacity?: { [key: string]: number | string };
  device: string;
  driver: string;
  pool: string;
  request: string;
  shareID?: string;
  skipNodeOperations?: ('*' | 'NodePrepareResources' | 'NodeUnprepareResources')[];
  tolerations?: IDeviceToleration[];
}

export interface IDeviceSelector {
  cel?: ICELDeviceSelector;
}

export interface IDeviceSubRequest {
  allocationMode?: 'All' | 'ExactCount';
  capacity?: ICapacityRequirements;
  count?: number;
  derivedAttributes?: IDeviceDerivedAttribute[];
  deviceClassName: string;
  name: string;
  selectors?: IDeviceSelector[];
  tolerations?: IDeviceToleration[];
}

export interface IDeviceTaint {
  effect: 'NoExecute' | 'NoSchedule' | 'None';
  key: string;
  timeAdded?: string;
  value?: string;
}

export interface IDeviceTaintRule {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'DeviceTaintRule';
  metadata?: metaV1.IObjectMeta;
  spec: IDeviceTaintRuleSpec;
  status?: IDeviceTaintRuleStatus;
}

export interface IDeviceTaintRuleList {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'DeviceTaintRuleList';
  items: IDeviceTaintRule[];
  metadata?: metaV1.IListMeta;
}

export interface IDeviceTaintRuleSpec {
  deviceSelector?: IDeviceTaintSelector;
  taint: IDeviceTaint;
}

export interface IDeviceTaintRuleStatus {
  conditions?: metaV1.ICondition[];
}

export interface IDeviceTaintSelector {
  device?: string;
  driver?: string;
  pool?: string;
}

export interface IDeviceToleration {
  effect?: 'NoExecute' | 'NoSchedule' | 'None';
  key?: string;
  operator?: 'Equal' | 'Exists';
  tolerationSeconds?: number;
  value?: string;
}

export interface IExactDeviceRequest {
  adminAccess?: boolean;
  allocationMode?: 'All' | 'ExactCount';
  capacity?: ICapacityRequirements;
  count?: number;
  derivedAttributes?: IDeviceDerivedAttribute[];
  deviceClassName: string;
  selectors?: IDeviceSelector[];
  tolerations?: IDeviceToleration[];
}

export interface INetworkDeviceData {
  hardwareAddress?: string;
  interfaceName?: string;
  ips?: string[];
}

export interface INodeAllocatableMapping {
  capacityKey?: string;
  capacityMultiplier?: number | string;
  deviceMultiplier?: number | string;
}

export interface INodeAllocatableOverhead {
  perContainer?: number | string;
  perPod?: number | string;
}

export interface INodeAllocatableResource {
  mapping?: INodeAllocatableMapping;
  overhead?: INodeAllocatableOverhead;
}

export interface IOpaqueDeviceConfiguration {
  driver: string;
  parameters: unknown;
}

export interface IResourceClaim {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceClaim';
  metadata?: metaV1.IObjectMeta;
  spec?: IResourceClaimSpec;
  status?: IResourceClaimStatus;
}

export interface IResourceClaimConsumerReference {
  apiGroup?: string;
  name: string;
  resource: string;
  uid: string;
}

export interface IResourceClaimList {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceClaimList';
  items: IResourceClaim[];
  metadata?: metaV1.IListMeta;
}

export interface IResourceClaimSpec {
  devices?: IDeviceClaim;
}

export interface IResourceClaimStatus {
  allocation?: IAllocationResult;
  devices?: IAllocatedDeviceStatus[];
  reservedFor?: IResourceClaimConsumerReference[];
}

export interface IResourceClaimTemplate {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceClaimTemplate';
  metadata?: metaV1.IObjectMeta;
  spec?: IResourceClaimTemplateSpec;
}

export interface IResourceClaimTemplateList {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceClaimTemplateList';
  items: IResourceClaimTemplate[];
  metadata?: metaV1.IListMeta;
}

export interface IResourceClaimTemplateSpec {
  metadata?: metaV1.IObjectMeta;
  spec?: IResourceClaimSpec;
}

export interface IResourcePool {
  generation: number;
  name: string;
  resourceSliceCount: number;
}

export interface IResourceSlice {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceSlice';
  metadata?: metaV1.IObjectMeta;
  spec: IResourceSliceSpec;
}

export interface IResourceSliceList {
  apiVersion: 'resource.k8s.io/v1';
  kind: 'ResourceSliceList';
  items: IResourceSlice[];
  metadata?: metaV1.IListMeta;
}

export interface IResourceSliceSpec {
  allNodes?: boolean;
  devices?: IDevice[];
  driver: string;
  nodeName?: string;
  nodeSelector?: coreV1.INodeSelector;
  partitionTypeAttribute?: string;
  perDeviceNodeSelection?: boolean;
  pool: IResourcePool;
  sharedCounters?: ICounterSet[];
  skipNodeOperations?: ('*' | 'NodePrepareResources' | 'NodeUnprepareResources')[];
}
