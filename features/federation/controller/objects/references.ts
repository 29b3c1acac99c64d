/** Finds the ConfigMaps, Secrets and ServiceAccounts that a workload names. Pure. */
import { keyOf } from '../../../../schemas/meta/object.js';
import { isJsonObject } from '../../../../schemas/patch/json-value.js';
import { idOf } from './object-id.js';

/** Each field holds a name, an object with a `name`, or a list of those. */
const TYPES_BY_FIELD = new Map([
  ['configMap', 'configmaps'],
  ['configMapRef', 'configmaps'],
  ['configMapKeyRef', 'configmaps'],
  ['secret', 'secrets'],
  ['secretName', 'secrets'],
  ['secretRef', 'secrets'],
  ['secretKeyRef', 'secrets'],
  ['nodePublishSecretRef', 'secrets'],
  ['imagePullSecrets', 'secrets'],
  ['serviceAccountName', 'serviceaccounts'],
]);

/** Returns their IDs. It goes by the names of fields, so `root` may also contain patches and custom workloads. */
export function referencesIn(namespace: string | undefined, root: unknown): string[] {
  const ids = new Set<string>();
  const visit = (value: unknown, type?: string): void => {
    const name = isJsonObject(value) ? value['name'] : value;
    if (type && typeof name === 'string') ids.add(idOf(type, keyOf(namespace, name)));
    else if (Array.isArray(value)) for (const item of value) visit(item, type);
    else if (isJsonObject(value))
      for (const field of Object.keys(value))
        if (field !== 'metadata' && field !== 'status') visit(value[field], TYPES_BY_FIELD.get(field));
  };
  visit(root);
  return [...ids].sort();
}
