/** An agent's conditional reads of ConfigMaps and Secrets. */
import type { ConfigMap, Secret } from '../meta/object.js';

export type ConfigKind = 'ConfigMap' | 'Secret';

export interface ConfigRead {
  readonly namespace: string;
  readonly name: string;
  /** The `configVersionOf` the agent's copy. If it is current, the reply is `unchanged`. */
  readonly knownVersion?: string | undefined;
  /**
   * `proxy`: the ingress proxy reads the object, so changes must be notified even after the last pod that uses it is
   * gone. `pull`: a pod's image request names the Secret. The agent does not keep it, so changes are not notified.
   */
  readonly reader?: 'proxy' | 'pull';
}

/** Undefined if the object does not exist. */
export type ConfigAnswer<T> = T | 'unchanged' | undefined;

/** Includes the number of entries, because an ingress proxy gets a filtered copy with the same resourceVersion. */
export const configVersionOf = ({ metadata, data }: ConfigMap | Secret): string =>
  `${metadata.resourceVersion}/${Object.keys(data ?? {}).length}`;
