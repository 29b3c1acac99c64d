/**
 * The fields of Kubernetes objects that affect scheduling. They are declared here as plain JSON, so that the model
 * shares nothing with the code under test.
 */

export type Labels = Readonly<Record<string, string>>;

export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export interface LabelSelector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly Requirement[];
}

export interface NodeSelectorTerm {
  readonly matchExpressions?: readonly Requirement[];
  readonly matchFields?: readonly Requirement[];
}

export interface PodAffinityTerm {
  readonly topologyKey: string;
  readonly labelSelector?: LabelSelector;
  readonly namespaces?: readonly string[];
  readonly namespaceSelector?: LabelSelector;
  readonly matchLabelKeys?: readonly string[];
  readonly mismatchLabelKeys?: readonly string[];
}

export interface PodTerms {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly PodAffinityTerm[];
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly {
    readonly weight: number;
    readonly podAffinityTerm: PodAffinityTerm;
  }[];
}

export interface NodeTerms {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: {
    readonly nodeSelectorTerms: readonly NodeSelectorTerm[];
  };
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly {
    readonly weight: number;
    readonly preference: NodeSelectorTerm;
  }[];
}

export interface SpreadConstraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway';
  readonly labelSelector?: LabelSelector;
  readonly minDomains?: number;
  readonly nodeAffinityPolicy?: 'Honor' | 'Ignore';
  readonly nodeTaintsPolicy?: 'Honor' | 'Ignore';
  readonly matchLabelKeys?: readonly string[];
}

export interface Toleration {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
}

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

export type Quantities = Readonly<Record<string, string | number>>;

export interface ContainerPort {
  readonly containerPort: number;
  readonly hostPort?: number;
  readonly hostIP?: string;
  readonly protocol?: string;
}

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly restartPolicy?: string;
  readonly resources?: { readonly requests?: Quantities; readonly limits?: Quantities };
  readonly ports?: readonly ContainerPort[];
}

export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
  readonly ownerReferences?: readonly { readonly uid: string; readonly controller?: boolean }[];
  readonly deletionTimestamp?: string;
}

interface Disk {
  readonly readOnly?: boolean;
}

/** The parts of a pod's `volumes` entry that constrain placement: a claim or an inline disk. */
export interface Mount {
  readonly name: string;
  readonly persistentVolumeClaim?: Disk & { readonly claimName: string };
  readonly ephemeral?: { readonly volumeClaimTemplate: { readonly spec: ClaimSpec } };
  readonly gcePersistentDisk?: Disk & { readonly pdName: string };
  readonly awsElasticBlockStore?: Disk & { readonly volumeID: string };
  readonly iscsi?: Disk & { readonly targetPortal: string; readonly iqn: string; readonly lun: number };
  readonly rbd?: Disk & { readonly monitors: readonly string[]; readonly image: string; readonly pool?: string };
}

export interface PodSpec {
  readonly nodeName?: string;
  readonly schedulerName?: string;
  readonly priority?: number;
  readonly preemptionPolicy?: string;
  readonly schedulingGates?: readonly { readonly name: string }[];
  readonly nodeSelector?: Labels;
  readonly affinity?: {
    readonly nodeAffinity?: NodeTerms;
    readonly podAffinity?: PodTerms;
    readonly podAntiAffinity?: PodTerms;
  };
  readonly topologySpreadConstraints?: readonly SpreadConstraint[];
  readonly tolerations?: readonly Toleration[];
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly resources?: { readonly requests?: Quantities };
  readonly overhead?: Quantities;
  readonly volumes?: readonly Mount[];
}

export interface Pod {
  readonly metadata: Metadata;
  readonly spec: PodSpec;
  readonly status?: { readonly phase?: string };
}

export interface Node {
  readonly metadata: Metadata;
  readonly spec?: { readonly taints?: readonly Taint[]; readonly unschedulable?: boolean };
  readonly status?: { readonly allocatable?: Quantities; readonly capacity?: Quantities };
}

export interface Namespace {
  readonly metadata: Metadata;
}

/** The fields that claims and volumes have in common. */
interface Storage {
  readonly accessModes: readonly string[];
  readonly storageClassName?: string;
  readonly volumeMode?: string;
  readonly volumeAttributesClassName?: string;
}

export interface ClaimSpec extends Storage {
  readonly resources: { readonly requests: { readonly storage: string } };
  readonly selector?: LabelSelector;
  readonly volumeName?: string;
}

/** A PersistentVolumeClaim. */
export interface Claim {
  readonly metadata: Metadata;
  readonly spec: ClaimSpec;
  readonly status?: {
    readonly phase?: string;
    readonly accessModes?: readonly string[];
    readonly capacity?: Quantities;
  };
}

export interface ClaimRef {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
}

/** A PersistentVolume. */
export interface Volume {
  readonly metadata: Metadata;
  readonly spec: Storage & {
    readonly capacity: { readonly storage: string };
    readonly claimRef?: ClaimRef;
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms: readonly NodeSelectorTerm[] } };
    readonly csi?: { readonly driver: string; readonly volumeHandle: string };
    readonly local?: { readonly path: string };
    readonly hostPath?: { readonly path: string };
  };
  readonly status?: { readonly phase?: string };
}

export interface TopologyTerm {
  readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
}

export interface StorageClass {
  readonly metadata: Metadata;
  readonly provisioner: string;
  readonly volumeBindingMode?: 'Immediate' | 'WaitForFirstConsumer';
  readonly allowedTopologies?: readonly TopologyTerm[];
}

/** A CSINode: what storage drivers report about the node of the same name. */
export interface CsiNode {
  readonly metadata: Metadata;
  readonly spec: {
    readonly drivers: readonly {
      readonly name: string;
      readonly nodeID: string;
      readonly allocatable?: { readonly count?: number };
    }[];
  };
}

/** The cluster's state at one moment, including pending and finished pods. */
export interface Cluster {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  readonly claims?: readonly Claim[];
  readonly volumes?: readonly Volume[];
  readonly classes?: readonly StorageClass[];
  readonly csiNodes?: readonly CsiNode[];
}

export const labelsOf = ({ metadata }: { readonly metadata: Metadata }): Labels => metadata.labels ?? {};

export const namespaceOf = ({ metadata }: { readonly metadata: Metadata }): string => metadata.namespace ?? 'default';

/** Reads own properties only, so `constructor` is not a label unless it was set. */
export const labelOf = (labels: Labels, key: string): string | undefined =>
  Object.hasOwn(labels, key) ? labels[key] : undefined;

/** A finished pod uses no resources and counts for no rule. A terminating pod still does. */
export const hasFinished = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';

/** Returns the unfinished pods on the node, other than `except`. */
export function podsOn(node: Node, cluster: Cluster, except?: Pod): Pod[] {
  return cluster.pods.filter(
    (pod) => pod.spec.nodeName === node.metadata.name && !hasFinished(pod) && pod.metadata.uid !== except?.metadata.uid,
  );
}

/** A copy without these fields. */
export function less<T extends object, K extends keyof T>(object: T, ...fields: readonly K[]): Omit<T, K> {
  const kept = Object.entries(object).filter(([field]) => !(fields as readonly PropertyKey[]).includes(field));
  return Object.fromEntries(kept) as Omit<T, K>;
}
