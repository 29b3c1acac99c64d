/** The names that an extension uses in a cluster. Deployed extensions depend on them, so they must not change. */
import type { IEvent } from '../../schemas/api/core-v1.js';
import type { Source } from '../definitions/context.js';
import type { Extension } from '../definitions/extension.js';
import { type Kind, kind } from '../definitions/kind.js';
import type { Resource } from '../definitions/resource.js';

export { EXTENSION_NAMESPACE, qualifiedNameOf } from '../../schemas/extension-names.js';

/** On the objects that make up an extension. The value is its name. */
export const EXTENSION_LABEL = 'troupe.dev/extension';
/** On an operator's children. The value is its name. */
export const CHILD_LABEL = 'troupe.dev/managed-by';

/** On an operator's Lease and service account: its kind as JSON, by which `remove` finds its finalizers. */
export const KIND_ANNOTATION = 'troupe.dev/operator-kind';
/** On an extension's Deployment: the flags that it was deployed with, as JSON. */
export const SETTINGS_ANNOTATION = 'troupe.dev/deploy-settings';

export const finalizerOf = (name: string): string => `extensions.troupe.dev/${name}`;
/** Holds the timers of an object whose status belongs to another controller. */
export const timersAnnotationOf = (name: string): string => `timers.troupe.dev/${name}`;

export const Lease = kind<object>('coordination.k8s.io/v1', 'Lease');
export const Event = kind<IEvent>('v1', 'Event');
export const ScoringPolicy = kind<object>('scheduling.troupe.dev/v1', 'ScoringPolicy', { namespaced: false });

export const groupOf = ({ apiVersion }: { readonly apiVersion: string }): string =>
  apiVersion.includes('/') ? apiVersion.split('/')[0]! : '';
export const versionOf = ({ apiVersion }: Kind): string => apiVersion.split('/').at(-1)!;
export const isResource = (type: Kind): type is Resource => 'definition' in type;

type Typed = Pick<Kind, 'apiVersion' | 'kind'>;

export const isSameKind = (a: Typed, b: Typed): boolean => a.kind === b.kind && a.apiVersion === b.apiVersion;

/** One source for each namespace that the extension is restricted to. */
export function sourcesOf({ namespaces }: { readonly namespaces?: readonly string[] }, source: Source): Source[] {
  if (!namespaces || !source.kind.namespaced || source.namespace) return [source];
  return namespaces.map((namespace) => ({ ...source, namespace }));
}

export const readSourcesOf = (extension: Extension): Source[] =>
  (extension.reads ?? []).flatMap((read) =>
    sourcesOf(extension.type === 'scoring' ? {} : extension, 'apiVersion' in read ? { kind: read } : read),
  );
