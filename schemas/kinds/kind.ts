/** The definition of a kind. The gateway, the resource actor and discovery take all kind-specific behaviour from it. */
import type { FieldError } from '../errors.js';
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';

/** A printer column of `kubectl get`. Priority 0 is always shown; higher priorities only with `-o wide`. */
export interface Column {
  name: string;
  type: 'string' | 'integer' | 'number' | 'boolean' | 'date';
  format?: string;
  description: string;
  priority: number;
}

export type Cell = string | number | boolean | null;

/**
 * The fields of a custom resource that back its Scale, as simple paths (`.spec.replicas`). The selector field is a
 * string.
 */
export interface ScalePaths {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
  /** From an annotation of the CRD, which lets a federation divide the replicas. */
  readonly podTemplatePath?: string;
  /** Other versions' `specReplicasPath` by apiVersion, if any differs. */
  readonly elsewhere?: Readonly<Record<string, string>>;
}

/** A subresource as discovery shows it. */
export interface Subresource {
  /** After the slash: `status`, `scale`, `log`, … */
  name: string;
  /**
   * The subresource's own group, version and kind, if they differ from the parent's (pods/eviction is a policy/v1
   * Eviction).
   */
  group?: string;
  version?: string;
  kind: string;
  verbs: readonly string[];
  /** Only for the `scale` of a custom type. */
  paths?: ScalePaths;
}

/** The context that rules may need in addition to the object. Rules perform no I/O. */
export interface RuleContext {
  nowMs: number;
  /** Returns a v4 UUID from the Random port. */
  uuid(): string;
  /** Only merge the object and apply defaults; validation happens later. */
  isDraft?: boolean;
}

/** Rules of a subresource that writes part of an object. `context` is always passed for real writes. */
export interface TargetRules<T = KubeObject> {
  /** Resets everything except the subresource's part to its previous value, in place on `next`. */
  prepare(next: T, previous: T, context?: RuleContext): void;
  validate(next: T, previous: T): FieldError[];
}

/**
 * Pure conversion between an additional version of a kind and the stored version. As in Kubernetes, fields that one
 * version cannot express are carried in an annotation or lost.
 */
export interface Conversion {
  toStored(object: KubeObject): KubeObject;
  fromStored(object: KubeObject): KubeObject;
}

/** The structure of a custom type, which replaces an entry in the table of built-in types. */
export interface CustomStructure {
  /**
   * Removes unknown fields, sharing the unchanged parts. `unknown` lists the removed paths, and `error` is Go's message
   * for metadata that cannot be decoded.
   */
  prune(object: KubeObject): { object: KubeObject; unknown: readonly string[]; error?: string };
  readonly values: ValueSchema;
  /** The kind in any version of the CRD, served or not. A version that the CRD no longer has preserves all fields. */
  kindIn(apiVersion: string): KindDefinition;
  /** The version's schema for OpenAPI documents: as in the definition, with apiVersion, kind and metadata. */
  readonly openApi: Readonly<Record<string, unknown>>;
}

/** `T` is the type of the objects that the rules take. Code that handles every kind uses the default. */
export interface KindDefinition<T = KubeObject> {
  /**
   * `<plural>` in the core group, otherwise `<plural>.<group>`. It names the actor type, the store type and the bus
   * subject token.
   */
  readonly type: string;
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly listKind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  /** If false, objects are never stored and a POST is answered directly (SelfSubjectReview, …). */
  readonly stored: boolean;
  /**
   * Set on an additional version of a kind. It shares `type`, and therefore objects, revisions and log, with the stored
   * version, which has no conversion.
   */
  readonly conversion?: Conversion;
  readonly verbs: readonly string[];
  readonly subresources: readonly Subresource[];
  /** A warning sent with every response, which names this version's replacement. */
  readonly deprecation?: string;
  /** Full definition name in the OpenAPI documents: `io.k8s.api.apps.v1.Deployment`. */
  readonly schema: string;
  /**
   * Only for custom types. They are not in the table of built-in types, so `schema` is only their name in the OpenAPI
   * documents.
   */
  readonly custom?: CustomStructure;
  /** The minor version of Kubernetes that added the kind, if hosts of the previous release of Troupe do not serve it. */
  readonly sinceMinor?: number;
  /** Whether `metadata.generation` counts spec changes. */
  readonly hasGeneration: boolean;
  /** PUT of a missing object creates it. */
  readonly createOnUpdate: boolean;
  /** A PUT without resourceVersion is rejected with 422. */
  readonly requiresResourceVersionOnUpdate: boolean;
  /** A delete without a propagation policy orphans the dependents, as for the oldest workload kinds. */
  readonly orphansByDefault?: boolean;
  /** The warning for a delete without a propagation policy. */
  readonly orphanWarning?: string;
  /** Returns the default grace period of a deletion in seconds, or undefined if none is granted. Only pods define it. */
  graceSecondsOf?(object: T): number | undefined;

  /**
   * Returns the object as it is when deletion starts, with the finalizers that delay its removal. `now` is an API
   * timestamp.
   */
  beginDeletion?(object: KubeObject, now: string): KubeObject;

  /**
   * Fields usable in a field selector besides metadata.name and metadata.namespace. Values are strings ('' when
   * absent).
   */
  readonly selectableFields: Readonly<Record<string, (object: T) => string>>;

  /** Sets Kubernetes' defaults in place. Idempotent. Called for creates and updates, before validation. */
  applyDefaults(object: T): void;
  /** Replaces `applyDefaults` for writes that leave the spec alone, and saves a copy. Modifies no nested value. */
  applyStatusDefaults?(object: T): void;
  /** Called once per create. Drops in place what clients may not set (such as status) and sets initial values. */
  prepareForCreate?(object: T, context: RuleContext): void;
  /** Called for an update of the main resource. Resets in place on `next` the fields that only /status may change. */
  prepareForUpdate?(next: T, previous: T, context?: RuleContext): void;
  /**
   * Called for an update of /status. Resets in place on `next` everything except the status and, where Kubernetes
   * allows, labels and annotations.
   */
  prepareForStatusUpdate?(next: T, previous: T, context?: RuleContext): void;
  /** Returns all errors, with Kubernetes' order and messages. Structure and types have already been checked. */
  validate(object: T): FieldError[];
  /** Additional rules for a create; `validate` is also called. */
  validateCreate?(object: T): FieldError[];
  /** Rules about the change, except those for metadata; `validate(next)` is also called. */
  validateUpdate?(next: T, previous: T): FieldError[];
  validateStatusUpdate?(next: T, previous: T, context?: RuleContext): FieldError[];
  /**
   * Rules by subresource (for pods: ephemeralcontainers and resize; '' is the object itself). They replace
   * prepareForUpdate, validateUpdate and `validate(next)`.
   */
  readonly targetRules?: Readonly<Record<string, TargetRules<T>>>;
  /**
   * Whether the write allocates or releases cluster-wide resources (a Service's addresses and node ports), so that its
   * originator must supply an `Allocation`. `previous` is undefined for a create. Called after defaults and before
   * validation.
   */
  needsAllocation?(next: T, previous: T | undefined): boolean;
  /** Warnings for a create, or for an update of `previous` (deprecated fields and the like). */
  warningsOf?(object: T, previous?: T): string[];
  /** Warnings about a new object that only its draft shows, before `prepareForCreate` and the defaults. */
  draftWarningsOf?(draft: T): string[];
  /** Warnings for an update through /status. */
  statusWarningsOf?(object: T): string[];

  /** The columns of Kubernetes' table printer. The first is Name, except for Events. */
  readonly columns: readonly Column[];
  /** Cells in the order of `columns`. `nowMs` is for ages. */
  cells(object: T, nowMs: number): Cell[];
}
