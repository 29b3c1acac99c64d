/** Fills in the defaults that most kinds share, so that each kind's file has only what is specific to it. */
import { ageOf } from '../meta/human-duration.js';
import type { KubeObject } from '../meta/object.js';
import type { Cell, Column, KindDefinition } from './kind.js';

/** In the order that discovery lists them. */
const ALL_VERBS: readonly string[] = [
  'create',
  'delete',
  'deletecollection',
  'get',
  'list',
  'patch',
  'update',
  'watch',
];
export const STATUS_VERBS: readonly string[] = ['get', 'patch', 'update'];
/** The verbs of kinds that are answered from the request alone and never stored. */
export const CREATE_ONLY: readonly string[] = ['create'];

type Filled =
  | 'type'
  | 'listKind'
  | 'singular'
  | 'shortNames'
  | 'categories'
  | 'namespaced'
  | 'stored'
  | 'verbs'
  | 'subresources'
  | 'hasGeneration'
  | 'createOnUpdate'
  | 'requiresResourceVersionOnUpdate'
  | 'selectableFields'
  | 'applyDefaults';

export type KindDraft<T = KubeObject> = Omit<KindDefinition<T>, Filled> & Partial<Pick<KindDefinition<T>, Filled>>;

const noop = () => {};

/**
 * Checks the rules against the kind's type `T`, and returns a definition for code that handles every kind. That code
 * must call the rules only with objects that were decoded by the kind's schema.
 */
export function defineKind<T extends object = never>(draft: KindDraft<NoInfer<T>>): KindDefinition<object> {
  const definition: KindDefinition<T> = {
    type: draft.group ? `${draft.plural}.${draft.group}` : draft.plural,
    listKind: `${draft.kind}List`,
    singular: draft.kind.toLowerCase(),
    shortNames: [],
    categories: [],
    namespaced: true,
    stored: true,
    verbs: ALL_VERBS,
    subresources: [],
    hasGeneration: false,
    createOnUpdate: false,
    requiresResourceVersionOnUpdate: false,
    selectableFields: {},
    applyDefaults: noop,
    ...draft,
  };
  return definition as KindDefinition<object>;
}

/** For the `prepareForStatusUpdate` of kinds whose /status subresource ignores metadata changes. */
export function keepMetadata(next: KubeObject, previous: KubeObject): void {
  const { labels, annotations, ownerReferences, finalizers } = previous.metadata;
  Object.assign(next.metadata, { labels, annotations, ownerReferences, finalizers });
}

export const NAME_COLUMN: Column = {
  name: 'Name',
  type: 'string',
  format: 'name',
  description: 'Name of the object, unique within its namespace among objects of its kind.',
  priority: 0,
};

export const AGE_COLUMN: Column = {
  name: 'Age',
  type: 'string',
  description: 'Time since the object was created.',
  priority: 0,
};

/** A column that is always shown. */
export function column(name: string, description: string, type: Column['type'] = 'string'): Column {
  return { name, type, description, priority: 0 };
}

/** A column of `-o wide`. */
export function wideColumn(name: string, description: string, type: Column['type'] = 'string'): Column {
  return { name, type, description, priority: 1 };
}

export function ageCell(object: { metadata: { creationTimestamp?: string } }, nowMs: number): Cell {
  return ageOf(object.metadata.creationTimestamp, nowMs);
}

/** The columns of kinds that Kubernetes has no printer for. */
export const PLAIN_COLUMNS: readonly Column[] = [
  NAME_COLUMN,
  column('Created At', 'When the object was created.', 'date'),
];

export function plainCells({ metadata }: { metadata: { name: string; creationTimestamp?: string } }): Cell[] {
  return [metadata.name, metadata.creationTimestamp ?? ''];
}

export function countOf(map: object | null | undefined): number {
  return map ? Object.keys(map).length : 0;
}
