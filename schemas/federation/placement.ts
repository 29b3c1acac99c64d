/** The Placement type: which members receive the objects of a federated namespace, and how. */
import type { LabelSelector } from '../meta/label-selector.js';
import type { Condition, KubeObject } from '../meta/object.js';

export const PLACEMENT_TYPE = 'placements.troupe.dev';

export interface KindReference {
  /** Needed only if several groups have the kind. Built-in kinds come first. */
  readonly group?: string;
  readonly kind: string;
}

export interface Override {
  /** Defaults to all selected members. */
  readonly clusters?: LabelSelector;
  readonly sites?: LabelSelector;
  /** Without a name, all objects of the kind. */
  readonly target: KindReference & { readonly name?: string };
  /** A strategic merge patch or, for a custom resource, a JSON merge patch. */
  readonly patch: Readonly<Record<string, unknown>>;
}

export interface Spread {
  readonly by: string;
  readonly minGroups: number;
}

export interface RolloutPolicy {
  readonly stagesBy?: string;
  readonly order?: readonly string[];
  readonly maxUnavailable?: number | string;
}

export interface FailoverPolicy {
  readonly after: string;
  readonly maxClusters: number;
  readonly failback: boolean;
}

/** Defaults are in placement-definitions.ts. */
export interface PlacementSpec {
  readonly clusters?: LabelSelector;
  /** Replaces `clusters` in a namespace for sites. */
  readonly sites?: LabelSelector;
  readonly workloads?: LabelSelector;
  readonly replicas: 'Duplicate' | 'DuplicateAll' | 'Divide';
  readonly spread?: Spread;
  readonly overrides?: readonly Override[];
  readonly rollout?: RolloutPolicy;
  readonly failover?: FailoverPolicy;
  readonly clusterResources?: readonly (KindReference & { readonly name: string })[];
}

/** Why an object does not run as specified in all its members. */
export interface PlacementProblem {
  readonly reason: string;
  readonly message: string;
}

export interface PendingObject extends PlacementProblem {
  /** `Kind/name`. */
  readonly object: string;
  /** The stage that its rollout has reached, or in which it has halted. */
  readonly stage?: string;
}

/** A deployed revision of a Helm release whose record or objects are in the namespace. */
export interface PlacementRelease {
  readonly name: string;
  /** The UID of the revision's Secret. Its number would repeat after an uninstallation. */
  readonly recordUid: string;
  /** The first of its objects that the members have not accepted. They need not be ready. */
  readonly pending?: PendingObject;
}

export interface PlacementStage {
  /** Empty for the members without the label. */
  readonly name: string;
  readonly clusters: number;
  readonly reachableClusters: number;
}

export interface PlacementStatus {
  readonly observedGeneration?: number;
  readonly clusters?: number;
  readonly reachableClusters?: number;
  readonly objects?: number;
  readonly readyObjects?: number;
  /** The first few objects that are not ready. */
  readonly pending?: readonly PendingObject[];
  /** A revision is listed once all its objects have been examined. */
  readonly releases?: readonly PlacementRelease[];
  /** The first stages of `rollout.stagesBy`, in order. */
  readonly stages?: readonly PlacementStage[];
  readonly conditions?: readonly Condition[];
}

export interface Placement extends KubeObject {
  spec: PlacementSpec;
  status?: PlacementStatus;
}

/** `kinds` must list the built-in kinds first. */
export const resolveKind = <K extends { readonly group: string; readonly kind: string }>(
  kinds: readonly K[],
  { group, kind }: KindReference,
): K | undefined => kinds.find((known) => known.kind === kind && (group ?? known.group) === known.group);
