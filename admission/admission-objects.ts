/** The webhook configurations, policies or bindings of one type, from the API or from manifests. */
import type { ResourceCaches } from '../runtime/views/resource-cache.js';
import type { WriteKind } from '../runtime/writes/admission-plugin.js';
import { ADMISSION_GROUP } from '../schemas/kinds/admission/webhook-configuration.js';
import type { KubeObject } from '../schemas/meta/object.js';
import { watchObjects } from './derived-value.js';

const NONE: readonly never[] = [];

/** The objects in the `staticManifestsDir` directories. */
export interface StaticManifests {
  /** Returns the same array until the files change. */
  of(type: string): readonly KubeObject[] | undefined;
  onChange(listener: () => void): void;
}

export interface AdmissionObjects<T extends KubeObject> {
  /** The objects that apply to such a write, or undefined while they are loading. */
  currentFor(write: WriteKind): readonly T[] | undefined;
  loadFor(write: WriteKind): Promise<readonly T[]>;
  onChange(listener: () => void): void;
}

/** Returns the objects in `manifests` if that is given, and otherwise those in the API. */
export function admissionObjects<T extends KubeObject>(
  caches: ResourceCaches,
  type: string,
  manifests: StaticManifests | undefined,
): AdmissionObjects<T> {
  if (manifests) {
    const currentFor = () => (manifests.of(type) ?? NONE) as readonly T[];
    return { currentFor, loadFor: async () => currentFor(), onChange: (listener) => manifests.onChange(listener) };
  }
  const stored = watchObjects<T>(caches, type);
  return {
    currentFor: (write) => (isOwnGroup(write) ? NONE : stored.current),
    loadFor: async (write) => (isOwnGroup(write) ? NONE : stored.load()),
    onChange: (listener) => stored.onChange(listener),
  };
}

/**
 * The API's webhooks and policies never apply to their own group, so that a broken one can always be fixed. Those from
 * manifests do, because they are fixed on disk.
 */
const isOwnGroup = ({ definition }: WriteKind): boolean => definition.group === ADMISSION_GROUP;
