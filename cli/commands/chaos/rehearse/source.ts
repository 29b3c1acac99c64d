/** What a rehearsal knows of a cluster. */
import type { ResourceType, ResourceTypes } from '../../../../client/resource-types.js';
import { keyOfObject, type KubeObject } from '../../../../schemas/meta/object.js';
import { type ClusterCopy, objectsOf } from '../../../../simulator/rehearsal/model/cluster-copy.js';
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
}

export const originalIdOf = ({ plural, group }: ResourceType, key: string): string =>
  `${group ? `${plural}.${group}` : plural} ${key}`;

export const findInCopy = (copy: ClusterCopy, type: string, key: string): KubeObject | undefined =>
  objectsOf(copy, type).find((object) => keyOfObject(object) === key);
