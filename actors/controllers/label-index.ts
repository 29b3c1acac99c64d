/** The keys of a view's index by label, which matches selectors and objects without a scan of their namespace. */
import type { Labels } from '../../schemas/meta/label-selector.js';

/** Returns the index key for objects with a label, or for all objects of the namespace if no label is given. */
export const labelIndexKey = (namespace: string, label?: string, value?: string): string =>
  label === undefined ? namespace : `${namespace}/${label}=${value}`;

export const labelIndexKeys = ({
  namespace,
  labels = {},
}: {
  namespace: string;
  labels?: Labels | undefined;
}): string[] => [
  labelIndexKey(namespace),
  ...Object.entries(labels).map(([label, value]) => labelIndexKey(namespace, label, value)),
];
