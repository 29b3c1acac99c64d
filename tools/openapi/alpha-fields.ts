/**
 * The fields of stable types whose feature gates Kubernetes disables by default. They are decoded and then dropped.
 * `lifecycle.stopSignal` and list-valued device attributes are dropped by their kinds instead. Keyed by `GROUP.TYPE`.
 */
export const alphaFields: Readonly<Record<string, readonly string[]>> = {
  'authentication.TokenRequestSpec': ['attestations'],
  'batch.JobSpec': ['scheduling'],
  'core.ClusterTrustBundleProjection': ['user'],
  'core.ConfigMapVolumeSource': ['defaultUser'],
  'core.DownwardAPIVolumeFile': ['user'],
  'core.DownwardAPIVolumeSource': ['defaultUser'],
  'core.EmptyDirVolumeSource': ['mode'],
  'core.GRPCAction': ['mode'],
  'core.HTTPGetAction': ['protocol'],
  'core.KeyToPath': ['user'],
  'core.NodeSpec': ['podPreemptionPolicy'],
  'core.PersistentVolumeClaimStatus': ['healthStatus'],
  'core.PodCertificateProjection': ['user'],
  'core.PodSpec': ['evictionResponders'],
  'core.PodStatus': ['nodeAllocatableResourceClaimStatuses', 'volumeHealth'],
  'core.ProjectedVolumeSource': ['defaultUser'],
  'core.SecretVolumeSource': ['defaultUser'],
  'core.ServiceAccountTokenProjection': ['user'],
  'core.VolumeMount': ['bindMountOptions'],
  'resource.Device': ['nodeAllocatableResources'],
  'resource.DeviceCounterConsumption': ['compatibilityGroups'],
  'resource.DeviceRequestAllocationResult': ['skipNodeOperations'],
  'resource.DeviceSubRequest': ['derivedAttributes'],
  'resource.ExactDeviceRequest': ['derivedAttributes'],
  'resource.ResourceSliceSpec': ['partitionTypeAttribute', 'skipNodeOperations'],
  'storage.CSINodeStatus': ['storageHealth'],
};
