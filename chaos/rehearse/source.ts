/** What a rehearsal knows of a cluster. */
import type { ResourceType, ResourceTypes } from '../../client/resource-types.js';
import { keyOfObject, type KubeObject } from '../../schemas/meta/object.js';
import { type ClusterCopy, objectsOf } from '../../simulator/rehearsal/model/cluster-copy.js';
import type { Sanitizer } from './sanitizer.js';

export interface Source {
  readonly copy: ClusterCopy;
  /** For objects that name none. */
  readonly namespace: string;
  readonly sanitizer: Sanitizer;
  /**
   * The whole objects that the manifests name or use, by `originalIdOf`, and undefined for those that do not exist.
   * Those that could not be read have no entry. A saved copy has none.
   */
  readonly originals: ReadonlyMap<string, KubeObject | undefined>;
  /** The types that the cluster serves, if a manifest has one that is not built in. */
  readonly types?: Pick<ResourceTypes, 'find'> | undefined;
  /** Read only for manifests, from a cluster that has a Helm release. */
  readonly releaseObjects?: ReleaseObjects | undefined;
}

/** What Helm has installed, of the types that a copy lacks. */
export interface ReleaseObjects {
  /** Only their metadata. */
  readonly objects: readonly KubeObject[];
  /** The types whose list was refused or has failed. */
  readonly unlisted: readonly string[];
}

export const typeNameOf = ({ plural, group }: ResourceType): string => (group ? `${plural}.${group}` : plural);

export const originalIdOf = (type: ResourceType, key: string): string => `${typeNameOf(type)} ${key}`;

export const findInCopy = (copy: ClusterCopy, type: string, key: string): KubeObject | undefined =>
  objectsOf(copy, type).find((object) => keyOfObject(object) === key);
