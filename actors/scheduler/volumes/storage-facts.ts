/** The auctioneer's views of claims, volumes, storage classes and CSI objects, reduced to what affects scheduling. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { DIRECTORY_PROVISIONER } from '../../../schemas/kinds/storage/directory-volumes.js';
import { BIND_COMPLETED, SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import type { NodeTerm } from '../../../schemas/messages/auction.js';
import { compileSelector, type LabelPredicate, type Labels } from '../../../schemas/meta/label-selector.js';
import { controllerOf, type KubeObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import type { View, ViewSpec, Views } from '../../../runtime/views/view.js';

const NO_PROVISIONER = 'kubernetes.io/no-provisioner';

/** Properties that a claim requests and a volume provides. */
interface Storage {
  readonly className: string;
  /** The name of the VolumeAttributesClass, or empty. */
  readonly attributesClass: string;
  readonly bytes: number;
  readonly accessModes: readonly string[];
  readonly mode: string;
}

export interface ClaimFacts extends Storage {
  readonly key: ObjectKey;
  readonly name: string;
  readonly uid: string;
  /** `spec.volumeName`, or empty. */
  readonly volume: string;
  /** True once the volume controller has completed the binding. */
  readonly isBound: boolean;
  readonly isLost: boolean;
  readonly isTerminating: boolean;
  /** The claim's selector for volume labels. Undefined matches every volume. */
  readonly selects: LabelPredicate | undefined;
  /** The node for which a provisioner was asked to create the volume. */
  readonly selectedNode: string | undefined;
  /** The UID of the claim's controller. For an ephemeral volume, that is the pod. */
  readonly owner: string | undefined;
}

export interface VolumeFacts extends Storage {
  readonly name: string;
  readonly uid: string;
  readonly labels: Labels;
  /** Node affinity terms, of which one must match. Undefined if every node can access the volume. */
  readonly terms: readonly NodeTerm[] | undefined;
  /** The claim that the volume is bound to or reserved for. */
  readonly claim: { readonly key: ObjectKey; readonly uid: string | undefined } | undefined;
  readonly isAvailable: boolean;
  readonly isTerminating: boolean;
  readonly csi: { readonly driver: string; readonly handle: string } | undefined;
}

export interface ClassFacts {
  readonly name: string;
  /** Undefined if the class has only statically provisioned volumes. */
  readonly provisioner: string | undefined;
  /** True if volumes are directories on a node's disk, and so cannot be larger than that disk. */
  readonly isOnNodes?: boolean;
  /** True for `volumeBindingMode: WaitForFirstConsumer`. */
  readonly waitsForConsumer: boolean;
  /** Where volumes can be provisioned. Empty means anywhere. */
  readonly topologies: readonly NodeTerm[];
}

/** The capacity that a CSI driver reports for one storage class in one topology segment. */
export interface CapacityFacts {
  readonly className: string;
  readonly isWithin: LabelPredicate;
  /** The largest volume that can be provisioned. */
  readonly bytes: number;
  readonly totalBytes: number;
}

const bytesOf = (quantities: any): number => (quantities?.storage === undefined ? 0 : valueOf(quantities.storage));

const storageOf = (object: any, quantities: any): Storage => ({
  className: storageClassOf(object),
  attributesClass: object.spec.volumeAttributesClassName ?? '',
  bytes: bytesOf(quantities),
  accessModes: object.spec.accessModes ?? [],
  mode: object.spec.volumeMode ?? 'Filesystem',
});

function claimFacts(object: any, key: ObjectKey): ClaimFacts {
  const { metadata, spec, status } = object;
  const { annotations = {} } = metadata;
  return {
    ...storageOf(object, spec.resources?.requests),
    key,
    name: metadata.name,
    uid: metadata.uid,
    volume: spec.volumeName ?? '',
    isBound: Boolean(spec.volumeName) && annotations[BIND_COMPLETED] !== undefined,
    isLost: status?.phase === 'Lost',
    isTerminating: metadata.deletionTimestamp !== undefined,
    selects: spec.selector && compileSelector(spec.selector),
    selectedNode: annotations[SELECTED_NODE],
    owner: controllerOf(object)?.uid,
  };
}

function volumeFacts(object: any): VolumeFacts {
  const { metadata, spec, status } = object;
  const { claimRef, csi } = spec;
  return {
    ...storageOf(object, spec.capacity),
    name: metadata.name,
    uid: metadata.uid,
    labels: metadata.labels ?? {},
    terms: spec.nodeAffinity?.required?.nodeSelectorTerms,
    claim: claimRef && { key: `${claimRef.namespace}/${claimRef.name}`, uid: claimRef.uid },
    isAvailable: status?.phase === 'Available',
    isTerminating: metadata.deletionTimestamp !== undefined,
    csi: csi && { driver: csi.driver, handle: csi.volumeHandle },
  };
}

function classFacts({ metadata, provisioner, volumeBindingMode, allowedTopologies = [] }: any): ClassFacts {
  return {
    name: metadata.name,
    provisioner: provisioner === NO_PROVISIONER ? undefined : provisioner,
    isOnNodes: provisioner === DIRECTORY_PROVISIONER,
    waitsForConsumer: volumeBindingMode === 'WaitForFirstConsumer',
    topologies: allowedTopologies.map(({ matchLabelExpressions = [] }: any) => ({
      matchExpressions: matchLabelExpressions.map(({ key, values }: any) => ({ key, operator: 'In', values })),
    })),
  };
}

const claimsView: ViewSpec<ClaimFacts> = { type: 'persistentvolumeclaims', project: claimFacts };

/** Indexed by `class`. */
const volumesView: ViewSpec<VolumeFacts> = {
  type: 'persistentvolumes',
  project: volumeFacts,
  indexes: { class: ({ className }) => [className] },
};

const storageClassesView: ViewSpec<ClassFacts> = { type: 'storageclasses.storage.k8s.io', project: classFacts };

/** By node name: each installed CSI driver → the maximum number of its volumes on the node, which may be infinite. */
const volumeLimitsView: ViewSpec<ReadonlyMap<string, number>> = {
  type: 'csinodes.storage.k8s.io',
  project: ({ spec }: KubeObject) => {
    const drivers = ((spec as any)?.drivers ?? []) as readonly { name: string; allocatable?: { count?: number } }[];
    return new Map(drivers.map(({ name, allocatable }) => [name, allocatable?.count ?? Number.POSITIVE_INFINITY]));
  },
};

/** CSI drivers that publish CSIStorageCapacity objects. */
const capacityDriversView: ViewSpec<true> = {
  type: 'csidrivers.storage.k8s.io',
  project: ({ spec }: KubeObject) => ((spec as any)?.storageCapacity ? true : undefined),
};

/** CSI drivers whose volumes are used only on nodes where the driver is installed. */
const requiredDriversView: ViewSpec<true> = {
  type: 'csidrivers.storage.k8s.io',
  project: ({ spec }: KubeObject) => (spec?.preventPodSchedulingIfMissing ? true : undefined),
};

/** Indexed by `class`. */
const capacitiesView: ViewSpec<CapacityFacts> = {
  type: 'csistoragecapacities.storage.k8s.io',
  project: ({ storageClassName, nodeTopology, maximumVolumeSize, capacity }: any) => {
    const bytes = maximumVolumeSize ?? capacity;
    if (!nodeTopology || bytes === undefined) return undefined; // Inaccessible from all nodes, or no capacity.
    const isWithin = compileSelector(nodeTopology);
    return { className: storageClassName, isWithin, bytes: valueOf(bytes), totalBytes: valueOf(capacity ?? bytes) };
  },
  indexes: { class: ({ className }) => [className] },
};

export interface StorageViews {
  readonly claims: View<ClaimFacts>;
  readonly volumes: View<VolumeFacts>;
  readonly classes: View<ClassFacts>;
  readonly limits: View<ReadonlyMap<string, number>>;
  readonly capacityDrivers: View<true>;
  readonly requiredDrivers: View<true>;
  readonly capacities: View<CapacityFacts>;
}

/** Opens the views and waits until they are up to date. */
export async function openStorageViews(views: Views): Promise<StorageViews> {
  const [claims, volumes, classes, limits, capacityDrivers, requiredDrivers, capacities] = await Promise.all([
    views.of(claimsView),
    views.of(volumesView),
    views.of(storageClassesView),
    views.of(volumeLimitsView),
    views.of(capacityDriversView),
    views.of(requiredDriversView),
    views.of(capacitiesView),
  ]);
  const opened = { claims, volumes, classes, limits, capacityDrivers, requiredDrivers, capacities };
  await Promise.all(Object.values(opened).map((view) => view.fresh()));
  return opened;
}
