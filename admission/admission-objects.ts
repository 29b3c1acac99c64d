/** The webhook configurations, policies or bindings of one type: first those from manifests, then those from the API. */
import type { ResourceCaches } from '../runtime/views/resource-cache.js';
import type { WriteKind } from '../runtime/writes/admission-plugin.js';
import { ADMISSION_GROUP } from '../schemas/kinds/admission/webhook-configuration.js';
import type { KubeObject } from '../schemas/meta/object.js';
import { type DerivedValue, watchObjects } from './derived-value.js';

const NONE: readonly never[] = [];

/** The objects in the `staticManifestsDir` directories. */
export interface StaticManifests {
  /** Returns the same array until the files change. */
  of(type: string): readonly KubeObject[] | undefined;
  onChange(listener: () => void): void;
}

export class AdmissionObjects<T extends KubeObject> {
  readonly #stored: DerivedValue<readonly T[]>;

  constructor(
    caches: ResourceCaches,
    private readonly type: string,
    private readonly manifests: StaticManifests | undefined,
  ) {
    this.#stored = watchObjects(caches, type);
  }

  get fromManifests(): readonly T[] {
    return (this.manifests?.of(this.type) ?? NONE) as readonly T[];
  }

  /** The API's objects that apply to such a write, or undefined while they are loading. */
  storedFor(write: WriteKind): readonly T[] | undefined {
    return isOwnGroup(write) ? NONE : this.#stored.current;
  }

  async loadFor(write: WriteKind): Promise<readonly T[]> {
    return isOwnGroup(write) ? NONE : this.#stored.load();
  }

  onChange(listener: () => void): void {
    this.#stored.onChange(listener);
    this.manifests?.onChange(listener);
  }
}

/**
 * The API's webhooks and policies never apply to their own group, so that a broken one can always be fixed. Those from
 * manifests do, because they are fixed on disk.
 */
const isOwnGroup = ({ definition }: WriteKind): boolean => definition.group === ADMISSION_GROUP;
