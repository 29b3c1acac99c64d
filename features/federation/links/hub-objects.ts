/** A host's ClusterProfiles and Works. It follows each type once, and passes a change only to the link that it concerns. */
import type { ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isMember,
  memberOfNamespace,
  profileKeyOf,
} from '../../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { splitKey } from '../../../schemas/meta/object.js';
import { type ChangedEntries, followType, loadOnce } from '../../../actors/node-links/feeds/follow-type.js';

export class HubObjects {
  readonly #workListeners = new Map<string, (entries: ChangedEntries) => void>();
  readonly #profileListeners = new Set<(member: string) => void>();

  constructor(readonly caches: ResourceCaches) {}

  readonly loadProfiles = loadOnce(() =>
    followType(this.caches, { type: CLUSTER_PROFILE_TYPE, isCustom: true }, (entries) => {
      for (const { namespace, name } of Array.from(entries.keys(), splitKey))
        if (namespace === FEDERATION_NAMESPACE) for (const listener of this.#profileListeners) listener(name);
    }),
  );

  readonly #loadWorks = loadOnce(() =>
    followType(this.caches, { type: WORK_TYPE, isCustom: true }, (entries) => {
      for (const [member, some] of Map.groupBy(entries, ([key]) => memberOfNamespace(splitKey(key).namespace)))
        this.#workListeners.get(member ?? '')?.(new Map(some));
    }),
  );

  /** Resolves with the cache of Works. Throws ServiceUnavailableError while either type is not served. */
  async load(): Promise<ResourceCache> {
    const [profiles, works] = await Promise.all([this.loadProfiles(), this.#loadWorks()]);
    const caches = await Promise.all([profiles.cache(), works.cache()]);
    if (!caches[0] || !caches[1]) throw new ServiceUnavailableError('ClusterProfiles and Works are not served');
    return caches[1];
  }

  get works(): ResourceCache | undefined {
    return this.caches.loaded(WORK_TYPE);
  }

  /** The names of all ClusterProfiles in the federation's namespace. */
  names(): string[] {
    return (this.caches.loaded(CLUSTER_PROFILE_TYPE)?.list(FEDERATION_NAMESPACE) ?? []).map(({ name }) => name);
  }

  profile(member: string): ClusterProfile | undefined {
    const entry = this.caches.loaded(CLUSTER_PROFILE_TYPE)?.get(profileKeyOf(member));
    const profile = entry?.object as ClusterProfile | undefined;
    return profile && isMember(profile) ? profile : undefined;
  }

  onProfileChange(listener: (member: string) => void): () => void {
    this.#profileListeners.add(listener);
    return () => this.#profileListeners.delete(listener);
  }

  /** Replaces the member's previous listener. */
  onWorksChange(member: string, listener: (entries: ChangedEntries) => void): () => void {
    this.#workListeners.set(member, listener);
    return () => this.#workListeners.get(member) === listener && this.#workListeners.delete(member);
  }
}
