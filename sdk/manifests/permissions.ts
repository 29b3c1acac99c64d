/** Derives the permissions that an extension needs from its definition. */
import { Node } from '../definitions/built-in-kinds.js';
import type { Source } from '../definitions/context.js';
import type { Extension } from '../definitions/extension.js';
import type { Kind } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import {
  Event,
  EXTENSION_NAMESPACE,
  groupOf,
  isResource,
  Lease,
  readSourcesOf,
  ScoringPolicy,
  sourcesOf,
} from './names.js';

export interface Permission {
  /** Undefined for the whole cluster. */
  readonly namespace: string | undefined;
  readonly group: string;
  readonly resource: string;
  /** Undefined for all objects. */
  readonly name: string | undefined;
  readonly verbs: readonly string[];
}

const VERB_ORDER = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete'];
const WATCH = ['list', 'watch'];
const WRITE = ['get', 'create', 'patch', 'delete'];

function permit({ kind, namespace }: Source, verbs: readonly string[], subresource = '', name?: string): Permission {
  return { namespace, group: groupOf(kind), resource: kind.plural + subresource, name, verbs };
}

function operatorPermissions(operator: Operator): Permission[] {
  const { kind, owns = [], writes = [] } = operator;
  const on = (type: Kind, verbs: readonly string[], subresource?: string) =>
    sourcesOf(operator, { kind: type }).map((source) => permit(source, verbs, subresource));
  return [
    // `patch` also removes the finalizer of an earlier version that had `finalize`.
    ...on(kind, ['get', ...WATCH, 'patch', ...(operator.deletes ? ['delete'] : [])]),
    // Deleting a namespace deletes its Roles, and the finalizers in it must still be removed. For a kind such as Secret,
    // that would be too much to grant.
    ...(operator.finalize && operator.namespaces && isResource(kind) ? [permit({ kind }, [...WATCH, 'patch'])] : []),
    ...(isResource(kind) ? on(kind, ['update'], '/status') : []),
    // Some clusters require this for owner references that block deletion.
    ...(owns.length + writes.length > 0 ? on(kind, ['update'], '/finalizers') : []),
    ...owns.flatMap((child) => on(child, [...WATCH, ...WRITE])),
    ...writes.flatMap((written) => on(written, WRITE)),
    // The Events of cluster-scoped objects belong in the default namespace.
    ...(kind.namespaced ? on(Event, ['create']) : [permit({ kind: Event, namespace: 'default' }, ['create'])]),
  ];
}

function ownPermissions(extension: Extension): Permission[] {
  if (extension.type === 'admission') return [];
  const { name } = extension;
  const lease = permit({ kind: Lease, namespace: EXTENSION_NAMESPACE }, ['get', 'create', 'update', 'patch'], '', name);
  if (extension.type === 'operator') return [...operatorPermissions(extension), lease];
  return [permit({ kind: Node }, WATCH), permit({ kind: ScoringPolicy }, ['get', 'patch'], '/status', name), lease];
}

/** One entry for each resource and namespace. */
export function permissionsOf(extension: Extension): Permission[] {
  const merged = new Map<string, Permission>();
  for (const one of [...readSourcesOf(extension).map((read) => permit(read, WATCH)), ...ownPermissions(extension)]) {
    const id = JSON.stringify({ ...one, verbs: undefined });
    const verbs = [...one.verbs, ...(merged.get(id)?.verbs ?? [])];
    merged.set(id, { ...one, verbs: VERB_ORDER.filter((verb) => verbs.includes(verb)) });
  }
  return [...merged.values()];
}
