/** What of claims, volumes and their classes decides where pods can run: the views that the auctioneer has of them. */
import { storageClassOf } from '../../../schemas/kinds/storage/claim-spec.js';
import { FOLDER_PROVISIONER } from '../../../schemas/kinds/storage/folder-volumes.js';
import { BIND_COMPLETED, SELECTED_NODE } from '../../../schemas/kinds/storage/volume-annotations.js';
import type { NodeTerm } from '../../../schemas/messages/auction.js';
import { compileSelector, type LabelPredicate, type Labels } from '../../../schemas/meta/label-selector.js';
import { controllerOf, type KubeObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import type { View, ViewSpec, Views } from '../../../runtime/views/view.js';

const NO_PROVISIONER = 'kubernetes.io/no-provisioner';

/** What a claim asks of a volume, and what a volume is. */
interface Storage {
  readonly className: string;
  /** The name of the VolumeAttributesClass; empty for none. */
  readonly attributesClass: string;
  readonly bytes: number;
  readonly accessModes: readonly string[];
  readonly mode: string;
}

export interface ClaimFacts extends Storage {
  readonly key: ObjectKey;
  readonly name: string;
  readonly uid: string;
  /** spec.volumeName; empty while it has none. */
  readonly volume: string;
  /** Claim and volume know each other: nothing is left to be done. */
  readonly isBound: boolean;
  readonly isLost: boolean;
  readonly isTerminating: boolean;
  /** Labels that a volume must have; undefined: any will do. */
  readonly selects: LabelPredicate | undefined;
  /** Where a provisioner has been asked to make its volume. */
  readonly selectedNode: string | undefined;
  /** The pod whose ephemeral volume it is. */
  readonly owner: string | undefined;
}

export interface VolumeFacts extends Storage {
  readonly name: string;
  readonly uid: string;
  readonly labels: Labels;
  /** At least one must match the node; undefined: it can be reached from everywhere. */
  readonly terms: readonly NodeTerm[] | undefined;
  /** The claim that has the volume or will get it. */
  readonly claim: { readonly key: ObjectKey; readonly uid: string | undefined } | undefined;
  readonly isAvailable: boolean;
  readonly isTerminating: boolean;
  readonly csi: { readonly driver: string; readonly handle: string } | undefined;
}

export interface ClassFacts {
  readonly name: string;
  /** Undefined: its volumes are made by hand. */
  readonly provisioner: string | undefined;
  /** Its volumes are on the disks of nodes: none can be larger than that. */
  readonly isOnNodes?: boolean;
  /** Claims are bound when a pod needs them. */
  readonly waitsForConsumer: boolean;
  /** Where volumes can be made; none: everywhere. */
  readonly topologies: readonly NodeTerm[];
}

/** How much a driver can still make of a class in some part of the cluster. */
export interface CapacityFacts {
  readonly className: string;
  readonly isWithin: LabelPredicate;
  readonly bytes: number;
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
    isOnNodes: provisioner === FOLDER_PROVISIONER,
    waitsForConsumer: volumeBindingMode === 'WaitForFirstConsumer',
    topologies: allowedTopologies.map(({ matchLabelExpressions = [] }: any) => ({
      matchExpressions: matchLabelExpressions.map(({ key, values }: any) => ({ key, operator: 'In', values })),
    })),
  };
}

const claimsView: ViewSpec<ClaimFacts> = { type: 'persistentvolumeclaims', project: claimFacts };

/** Index: `class`. */
const volumesView: ViewSpec<VolumeFacts> = {
  type: 'persistentvolumes',
  project: volumeFacts,
  indexes: { class: ({ className }) => [className] },
};

const storageClassesView: ViewSpec<ClassFacts> = { type: 'storageclasses.storage.k8s.io', project: classFacts };

/** Driver → how many of its volumes fit on the node of that name. */
const volumeLimitsView: ViewSpec<ReadonlyMap<string, number>> = {
  type: 'csinodes.storage.k8s.io',
  project: ({ spec }: KubeObject) => {
    const drivers = ((spec as any)?.drivers ?? []) as readonly { name: string; allocatable?: { count?: number } }[];
    return new Map(
      drivers.flatMap(({ name, allocatable }) => (allocatable?.count === undefined ? [] : [[name, allocatable.count]])),
    );
  },
};

/** Drivers that report how much room they have. */
const capacityDriversView: ViewSpec<true> = {
  type: 'csidrivers.storage.k8s.io',
  project: ({ spec }: KubeObject) => ((spec as any)?.storageCapacity ? true : undefined),
};

/** Index: `class`. */
const capacitiesView: ViewSpec<CapacityFacts> = {
  type: 'csistoragecapacities.storage.k8s.io',
  project: ({ storageClassName, nodeTopology, maximumVolumeSize, capacity }: any) => {
    const bytes = maximumVolumeSize ?? capacity;
    if (!nodeTopology || bytes === undefined) return undefined; // Nobody can reach it, or nothing is there.
    return { className: storageClassName, isWithin: compileSelector(nodeTopology), bytes: valueOf(bytes) };
  },
  indexes: { class: ({ className }) => [className] },
};

export interface StorageViews {
  readonly claims: View<ClaimFacts>;
  readonly volumes: View<VolumeFacts>;
  readonly classes: View<ClassFacts>;
  readonly limits: View<ReadonlyMap<string, number>>;
  readonly capacityDrivers: View<true>;
  readonly capacities: View<CapacityFacts>;
}

/** Resolves when they hold what was there at the call. */
export async function openStorageViews(views: Views): Promise<StorageViews> {
  const [claims, volumes, classes, limits, capacityDrivers, capacities] = await Promise.all([
    views.of(claimsView),
    views.of(volumesView),
    views.of(storageClassesView),
    views.of(volumeLimitsView),
    views.of(capacityDriversView),
    views.of(capacitiesView),
  ]);
  const opened = { claims, volumes, classes, limits, capacityDrivers, capacities };
  await Promise.all(Object.values(opened).map((view) => view.fresh()));
  return opened;
}
