/**
 * How Troupe handles every stored field of a PodSpec. A field is either applied (by the node agent, the scheduler or a
 * controller) or has a limitation, which causes a warning on write and an event on the pod. A test compares this table
 * with the OpenAPI schema and with docs/reference/differences-from-kubernetes.md.
 */

export interface Limitation {
  /** The cause, the effect, and what to use instead. */
  readonly message: string;
  /** The values to which the limitation applies. By default, all non-empty values. */
  readonly concerns?: (value: unknown) => boolean;
  /** The API server does not store the field, so no node sees it. */
  readonly isDropped?: true;
}

export interface TypeSupport {
  /** Field names, separated by spaces. */
  readonly applied: string;
  readonly limited?: Readonly<Record<string, Limitation>>;
}

const windows: Limitation = { message: 'Windows nodes are not supported, so this setting is ignored' };

const unsupportedSource = (instead: string): Limitation => ({
  message: `this volume source is not supported, so a pod that mounts it cannot start; use ${instead}`,
  concerns: () => true,
});

const IN_TREE_DRIVERS = `awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk
  glusterfs iscsi photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume`.split(/\s+/);

const CONTAINER = `args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe
  resizePolicy resources restartPolicy restartPolicyRules securityContext startupProbe stdin stdinOnce
  terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts workingDir`;

const AFFINITY = 'preferredDuringSchedulingIgnoredDuringExecution requiredDuringSchedulingIgnoredDuringExecution';

/** By the names of the types in Kubernetes' OpenAPI schema. */
export const podFieldSupport = {
  PodSpec: {
    applied: `activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy
      enableServiceLinks ephemeralContainers hostAliases hostIPC hostNetwork hostPID hostUsers hostname hostnameOverride
      imagePullSecrets initContainers nodeName nodeSelector overhead preemptionPolicy priority priorityClassName
      readinessGates resourceClaims resources restartPolicy runtimeClassName schedulerName schedulingGates
      securityContext serviceAccount serviceAccountName setHostnameAsFQDN shareProcessNamespace subdomain
      terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes`,
    limited: {
      os: {
        message: 'only linux is supported, so nodes reject a pod for another operating system',
        concerns: (os) => (os as { name?: string }).name !== 'linux',
      },
      schedulingGroup: { message: 'pod groups are not supported, so the pod is scheduled on its own' },
    },
  },
  PodSecurityContext: {
    applied: `appArmorProfile fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seccompProfile
      seLinuxOptions supplementalGroups supplementalGroupsPolicy sysctls`,
    limited: {
      seLinuxChangePolicy: {
        message: 'MountOption is not supported, so the files of volumes are relabeled recursively',
        concerns: (value) => value === 'MountOption',
      },
      windowsOptions: windows,
    },
  },
  SecurityContext: {
    applied: `allowPrivilegeEscalation appArmorProfile capabilities privileged procMount readOnlyRootFilesystem
      runAsGroup runAsNonRoot runAsUser seccompProfile seLinuxOptions`,
    limited: { windowsOptions: windows },
  },
  ResourceRequirements: { applied: 'claims limits requests' },
  PodResourceClaim: { applied: 'name resourceClaimName resourceClaimTemplateName' },
  ResourceClaim: { applied: 'name request' },
  Lifecycle: {
    applied: 'postStart preStop',
    limited: {
      stopSignal: {
        message: 'this alpha field is not stored, so the container is stopped with the STOPSIGNAL of its image',
        isDropped: true,
      },
    },
  },
  LifecycleHandler: {
    applied: 'exec httpGet sleep',
    limited: { tcpSocket: { message: 'TCP hooks are not supported, so the hook does nothing; use exec or httpGet' } },
  },
  Volume: {
    applied:
      'configMap csi downwardAPI emptyDir ephemeral hostPath image name nfs persistentVolumeClaim projected secret',
    limited: {
      ...Object.fromEntries(IN_TREE_DRIVERS.map((name) => [name, unsupportedSource('a CSI driver')])),
      gitRepo: unsupportedSource('an init container that clones into an emptyDir'),
    },
  },
  EmptyDirVolumeSource: {
    applied: 'sizeLimit',
    limited: {
      medium: {
        message:
          'only the default medium, Memory and HugePages are supported, so a pod that mounts another cannot start',
        concerns: (value) => !/^(Memory|HugePages(-.+)?)?$/.test(value as string),
      },
    },
  },
  VolumeProjection: {
    applied: 'clusterTrustBundle configMap downwardAPI podCertificate secret serviceAccountToken',
  },

  Container: { applied: CONTAINER },
  EphemeralContainer: { applied: `${CONTAINER} targetContainerName` },
  ContainerPort: { applied: 'containerPort hostIP hostPort name protocol' },
  ContainerResizePolicy: { applied: 'resourceName restartPolicy' },
  ContainerRestartRule: { applied: 'action exitCodes' },
  ContainerRestartRuleOnExitCodes: { applied: 'operator values' },
  VolumeDevice: { applied: 'devicePath name' },
  VolumeMount: { applied: 'mountPath mountPropagation name readOnly recursiveReadOnly subPath subPathExpr' },

  AppArmorProfile: { applied: 'localhostProfile type' },
  Capabilities: { applied: 'add drop' },
  SELinuxOptions: { applied: 'level role type user' },
  SeccompProfile: { applied: 'localhostProfile type' },
  Sysctl: { applied: 'name value' },

  EnvVar: { applied: 'name value valueFrom' },
  EnvVarSource: { applied: 'configMapKeyRef fieldRef fileKeyRef resourceFieldRef secretKeyRef' },
  EnvFromSource: { applied: 'configMapRef prefix secretRef' },
  ConfigMapEnvSource: { applied: 'name optional' },
  ConfigMapKeySelector: { applied: 'key name optional' },
  FileKeySelector: { applied: 'key optional path volumeName' },
  ObjectFieldSelector: { applied: 'apiVersion fieldPath' },
  ResourceFieldSelector: { applied: 'containerName divisor resource' },
  SecretEnvSource: { applied: 'name optional' },
  SecretKeySelector: { applied: 'key name optional' },

  Probe: {
    applied: `exec failureThreshold grpc httpGet initialDelaySeconds periodSeconds successThreshold tcpSocket
      terminationGracePeriodSeconds timeoutSeconds`,
  },
  ExecAction: { applied: 'command' },
  GRPCAction: { applied: 'port service' },
  HTTPGetAction: { applied: 'host httpHeaders path port scheme' },
  HTTPHeader: { applied: 'name value' },
  SleepAction: { applied: 'seconds' },
  TCPSocketAction: { applied: 'host port' },

  HostAlias: { applied: 'hostnames ip' },
  LocalObjectReference: { applied: 'name' },
  PodDNSConfig: { applied: 'nameservers options searches' },
  PodDNSConfigOption: { applied: 'name value' },
  PodReadinessGate: { applied: 'conditionType' },

  ClusterTrustBundleProjection: { applied: 'labelSelector name optional path signerName' },
  ConfigMapProjection: { applied: 'items name optional' },
  ConfigMapVolumeSource: { applied: 'defaultMode items name optional' },
  CSIVolumeSource: { applied: 'driver fsType nodePublishSecretRef readOnly volumeAttributes' },
  DownwardAPIProjection: { applied: 'items' },
  DownwardAPIVolumeFile: { applied: 'fieldRef mode path resourceFieldRef' },
  DownwardAPIVolumeSource: { applied: 'defaultMode items' },
  EphemeralVolumeSource: { applied: 'volumeClaimTemplate' },
  HostPathVolumeSource: { applied: 'path type' },
  ImageVolumeSource: { applied: 'pullPolicy reference' },
  KeyToPath: { applied: 'key mode path' },
  NFSVolumeSource: { applied: 'path readOnly server' },
  PersistentVolumeClaimVolumeSource: { applied: 'claimName readOnly' },
  PodCertificateProjection: {
    applied:
      'certificateChainPath credentialBundlePath keyPath keyType maxExpirationSeconds signerName userAnnotations',
  },
  ProjectedVolumeSource: { applied: 'defaultMode sources' },
  SecretProjection: { applied: 'items name optional' },
  SecretVolumeSource: { applied: 'defaultMode items optional secretName' },
  ServiceAccountTokenProjection: { applied: 'audience expirationSeconds path' },

  Affinity: { applied: 'nodeAffinity podAffinity podAntiAffinity' },
  LabelSelector: { applied: 'matchExpressions matchLabels' },
  LabelSelectorRequirement: { applied: 'key operator values' },
  NodeAffinity: { applied: AFFINITY },
  NodeSelector: { applied: 'nodeSelectorTerms' },
  NodeSelectorRequirement: { applied: 'key operator values' },
  NodeSelectorTerm: { applied: 'matchExpressions matchFields' },
  PodAffinity: { applied: AFFINITY },
  PodAffinityTerm: {
    applied: 'labelSelector matchLabelKeys mismatchLabelKeys namespaceSelector namespaces topologyKey',
  },
  PodAntiAffinity: { applied: AFFINITY },
  PodSchedulingGate: { applied: 'name' },
  PreferredSchedulingTerm: { applied: 'preference weight' },
  Toleration: { applied: 'effect key operator tolerationSeconds value' },
  TopologySpreadConstraint: {
    applied: `labelSelector matchLabelKeys maxSkew minDomains nodeAffinityPolicy nodeTaintsPolicy topologyKey
      whenUnsatisfiable`,
  },
  WeightedPodAffinityTerm: { applied: 'podAffinityTerm weight' },
} as const satisfies Readonly<Record<string, TypeSupport>>;

const seccomp: Limitation = { message: 'this annotation is ignored; use securityContext.seccompProfile' };
const bandwidth: Limitation = { message: 'bandwidth limits are not supported, so this annotation is ignored' };

/** Annotations that stand for pod settings, by the prefix of their key. */
export const podAnnotationSupport: Readonly<Record<string, Limitation>> = {
  'seccomp.security.alpha.kubernetes.io/pod': seccomp,
  'container.seccomp.security.alpha.kubernetes.io/': seccomp,
  'kubernetes.io/ingress-bandwidth': bandwidth,
  'kubernetes.io/egress-bandwidth': bandwidth,
};
