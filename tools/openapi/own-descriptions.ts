/**
 * Descriptions of the types and fields that kubernetes-models lacks, by `GROUP.TYPE` and then by field. `''` is the type
 * itself. Alpha fields need none.
 */
const measured = {
  metadata: 'The name and labels of the measured object.',
  timestamp: 'The end of the interval over which usage was measured.',
  window: 'The length of that interval, as a Go duration.',
};
const usage = 'The average CPU usage over the window, and the memory working set.';
const conditions = 'The latest observations of its state.';

/** Describes a kind and its list. `what` completes a sentence that starts with the kind's name. */
const kind = (group: string, name: string, what: string) => ({
  [`${group}.${name}`]: {
    '': `${name} ${what}`,
    metadata: "The object's standard metadata.",
    spec: 'The desired state.',
    status: 'The observed state.',
  },
  [`${group}.${name}List`]: {
    '': `${name}List is a list of ${name} objects.`,
    metadata: "The list's standard metadata.",
    items: 'The objects.',
  },
});

export const ownDescriptions: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'autoscaling.HorizontalPodAutoscalerCondition': {
    observedGeneration: "The autoscaler's metadata.generation for which this condition was computed.",
  },
  ...kind('certificates', 'ClusterTrustBundle', 'holds CA certificates that pods in any namespace can mount.'),
  'certificates.ClusterTrustBundleSpec': {
    '': 'ClusterTrustBundleSpec has the certificates, and optionally their signer.',
    signerName:
      'The signer whose certificates the bundle verifies, such as example.com/pods. It requires the verb attest on that signer, and a name that starts with example.com:pods:. Immutable.',
    trustBundle: 'One or more distinct CA certificates, as PEM blocks without headers.',
  },
  ...kind('certificates', 'PodCertificateRequest', "is a node's request to a signer for the certificate of a pod."),
  'certificates.PodCertificateRequestSpec': {
    '': 'PodCertificateRequestSpec identifies the pod and its key. It is immutable.',
    maxExpirationSeconds: 'The longest lifetime that the signer may grant: 1 hour to 91 days, by default 24 hours.',
    nodeName: "The name of the pod's node.",
    nodeUID: "The UID of the pod's node.",
    podName: "The name of the pod, in the request's namespace.",
    podUID: 'The UID of the pod.',
    serviceAccountName: "The name of the pod's service account.",
    serviceAccountUID: "The UID of the pod's service account.",
    signerName: 'The signer that should answer, such as example.com/pods.',
    stubPKCS10Request: "A PKCS#10 request, as DER. It has the pod's public key, and is signed with the private key.",
    unverifiedUserAnnotations: "The userAnnotations of the pod's volume. The signer must validate them itself.",
  },
  'certificates.PodCertificateRequestStatus': {
    '': "PodCertificateRequestStatus is the signer's decision. It can be set once.",
    beginRefreshAt:
      'When the node should start to renew the certificate: at least 10 minutes from either end of its validity.',
    certificateChain: 'The issued certificate, followed by any intermediate certificates, as PEM.',
    conditions: 'At most one of Issued, Denied and Failed, with the status True.',
    notAfter: "The end of the certificate's validity.",
    notBefore: "The start of the certificate's validity, which must be within 5 minutes of the server's time.",
  },
  'core.NodeSystemInfo': { runningInUserNamespace: 'Whether the node agent runs in a user namespace.' },
  'meta.GroupResource': {
    '': 'GroupResource names a resource in all of its versions.',
    group: 'The API group, which is empty for the core group.',
    resource: 'The plural name of the resource, such as deployments.',
  },
  'metrics.ContainerMetrics': {
    '': 'ContainerMetrics reports the resource usage of a container.',
    name: 'The name of the container in its pod.',
    usage,
  },
  'metrics.NodeMetrics': { '': 'NodeMetrics reports the resource usage of a node.', ...measured, usage },
  'metrics.PodMetrics': {
    '': "PodMetrics reports the resource usage of a pod's containers.",
    ...measured,
    containers: 'The metrics of all running containers in the pod.',
  },
  ...kind('resource', 'DeviceTaintRule', 'adds a taint to the devices that match a selector.'),
  'resource.DeviceTaintRuleSpec': {
    '': 'DeviceTaintRuleSpec has the taint and selects its devices.',
    deviceSelector: 'The devices to taint. An empty selector matches all devices, and a missing one none.',
    taint: 'The taint to add.',
  },
  'resource.DeviceTaintRuleStatus': { '': 'DeviceTaintRuleStatus reports the effect of the rule.', conditions },
  'resource.DeviceTaintSelector': {
    '': 'DeviceTaintSelector matches the devices that agree with all fields that are set.',
    device: 'The name of the device.',
    driver: 'The name of its driver.',
    pool: 'The name of its pool.',
  },
  'storage.CSINode': { status: "What the node's drivers report." },
  'storage.CSINodeStatus': { '': "CSINodeStatus holds what a node's CSI drivers report." },
  ...kind(
    'storagemigration',
    'StorageVersionMigration',
    'rewrites all objects of a resource once, in the current storage version and with the current encryption key.',
  ),
  'storagemigration.StorageVersionMigrationSpec': {
    '': 'StorageVersionMigrationSpec names the objects to rewrite.',
    resource: 'The resource to migrate. Immutable.',
  },
  'storagemigration.StorageVersionMigrationStatus': {
    '': 'StorageVersionMigrationStatus reports the progress of a migration.',
    conditions: 'Running, and finally Succeeded or Failed. Their messages count the migrated objects.',
    resourceVersion: 'The resource version at which the migration started. Troupe does not set it.',
  },
};
