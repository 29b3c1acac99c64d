/** What Troupe knows about one kind of object: the one place per kind that the gateway, the resource actor and discovery read. */
import type { FieldError } from '../errors.js';
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';

/** A printer column of `kubectl get`. `priority` 0 is always shown, more only with `-o wide`. */
export interface Column {
  name: string;
  type: 'string' | 'integer' | 'number' | 'boolean' | 'date';
  format?: string;
  description: string;
  priority: number;
}

export type Cell = string | number | boolean | null;

/** Where objects of a custom type keep the values that their Scale shows, as simple paths (`.spec.replicas`). The selector is a text. */
export interface ScalePaths {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
  /** Other versions' `specReplicasPath` by apiVersion, if any differs. */
  readonly elsewhere?: Readonly<Record<string, string>>;
}

/** A subresource as discovery shows it. */
export interface Subresource {
  /** After the slash: `status`, `scale`, `log`, … */
  name: string;
  /** Its own kind in discovery, where it differs from the parent's (pods/eviction = policy/v1 Eviction). */
  group?: string;
  version?: string;
  kind: string;
  verbs: readonly string[];
  /** Only for the `scale` of a custom type. */
  paths?: ScalePaths;
}

/** What a rule may need to know beside the object. All of it is data: rules do no I/O. */
export interface RuleContext {
  nowMs: number;
  /** A v4 uuid from the Random port, for the rules that mint one. */
  uuid(): string;
  /** Only the merged object with its defaults is wanted: whether it is valid is judged later. */
  isDraft?: boolean;
}

/** Rules of a subresource that writes a part of the object. `context` is always given where objects are written. */
export interface TargetRules<T = KubeObject> {
  /** In place on `next`: keep everything but that part. */
  prepare(next: T, previous: T, context?: RuleContext): void;
  validate(next: T, previous: T): FieldError[];
}

/** How a further version of a kind differs from the one that is stored. Pure; what one version can't say, the other keeps in an annotation or loses, as Kubernetes does. */
export interface Conversion {
  toStored(object: KubeObject): KubeObject;
  fromStored(object: KubeObject): KubeObject;
}

/** What a custom type says of its objects, in place of the type table. */
export interface CustomStructure {
  /** The object without what the type doesn't know, sharing what is unchanged. `unknown` has the paths of what went; `error` Go's words for metadata that can't be read. */
  prune(object: KubeObject): { object: KubeObject; unknown: readonly string[]; error?: string };
  readonly values: ValueSchema;
  /** The version's schema for OpenAPI documents: as in the definition, with apiVersion, kind and metadata. */
  readonly openApi: Readonly<Record<string, unknown>>;
}

/** `T` is the type of the objects that the rules take. Code that handles every kind uses the default. */
export interface KindDefinition<T = KubeObject> {
  /** `<plural>` in the core group, `<plural>.<group>` elsewhere: the actor type, the store's type, the bus's token. */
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
  /** False: no object is ever stored; POST is answered from the request (SelfSubjectReview, …). */
  readonly stored: boolean;
  /** On a further version of a kind: it shares `type`, and so the objects, the revisions and the log, with the definition that is stored, which has none. */
  readonly conversion?: Conversion;
  readonly verbs: readonly string[];
  readonly subresources: readonly Subresource[];
  /** A warning with every answer: what to use instead of this version. */
  readonly deprecation?: string;
  /** Full definition name in the OpenAPI documents: `io.k8s.api.apps.v1.Deployment`. */
  readonly schema: string;
  /** Only for custom types. These are not in the type table, and `schema` is only their name in the OpenAPI documents. */
  readonly custom?: CustomStructure;
  /** True where `metadata.generation` counts spec changes. */
  readonly hasGeneration: boolean;
  /** PUT of a missing object creates it. */
  readonly createOnUpdate: boolean;
  /** PUT without resourceVersion is refused with 422. */
  readonly requiresResourceVersionOnUpdate: boolean;
  /** A delete that doesn't say what becomes of the dependents leaves them: of the oldest kinds with pods of their own. */
  readonly orphansByDefault?: boolean;
  /** Seconds between a delete and the end of a bound object; undefined for all kinds but pods. */
  graceSecondsOf?(object: T): number | undefined;

  /** The object as its deletion begins, with what holds it until others are done; `now` as on the wire. */
  beginDeletion?(object: KubeObject, now: string): KubeObject;

  /** Fields usable in a field selector besides metadata.name and metadata.namespace. Values are strings ('' when absent). */
  readonly selectableFields: Readonly<Record<string, (object: T) => string>>;

  /** Sets Kubernetes' defaults in place. Idempotent. Called for creates and updates, before validation. */
  applyDefaults(object: T): void;
  /** Called once for a create, in place: drop what clients may not set (status), set initial phase and the like. */
  prepareForCreate?(object: T, context: RuleContext): void;
  /** Called for an update of the main resource, in place on `next`: keep what only /status may change. */
  prepareForUpdate?(next: T, previous: T, context?: RuleContext): void;
  /** Called for an update through /status, in place on `next`: keep everything but status (and labels, annotations where Kubernetes does). */
  prepareForStatusUpdate?(next: T, previous: T, context?: RuleContext): void;
  /** All violations, in Kubernetes' order and words. Structure and types have been checked before. */
  validate(object: T): FieldError[];
  /** Rules of a creation only; `validate` is called as well. */
  validateCreate?(object: T): FieldError[];
  /** Rules about the change, but for those about metadata; `validate(next)` is called as well. */
  validateUpdate?(next: T, previous: T): FieldError[];
  validateStatusUpdate?(next: T, previous: T): FieldError[];
  /** By subresource (pods: ephemeralcontainers, resize; '' is the object itself): in place of prepareForUpdate, validateUpdate and `validate(next)`. */
  readonly targetRules?: Readonly<Record<string, TargetRules<T>>>;
  /**
   * Whether the write takes something from the cluster's stock or gives it back (a Service's addresses and node ports), so that its originator must have settled it:
   * see `Allocation`. `previous` is absent for a create. Asked after the defaults and before validation.
   */
  needsAllocation?(next: T, previous: T | undefined): boolean;
  /** Warnings for a create, or for an update of `previous` (deprecated fields and the like). */
  warningsOf?(object: T, previous?: T): string[];
  /** The same for an update through /status. */
  statusWarningsOf?(object: T): string[];

  /** Columns after Kubernetes' own printers; the first is Name, but for Events. */
  readonly columns: readonly Column[];
  /** Cells in the order of `columns`. `nowMs` is for ages. */
  cells(object: T, nowMs: number): Cell[];
}
