/** Validates the names in an EncryptionConfiguration's `resources`, and matches them against types. Pure. */
import type { FieldErrors } from './field-errors.js';

/** These resources have no API, so they could never be rewritten with a new key. */
const withoutApi = ['apiserveripinfo', 'serviceipallocations', 'servicenodeportallocations'];

/** Returns the group of a name such as `deployments.apps`, or '' for the core group. */
const groupOf = (name: string): string => (name.includes('.') ? name.slice(name.indexOf('.') + 1) : '');

/** Whether a resource name or wildcard matches a store type. */
export function matchesResource(type: string, name: string): boolean {
  if (name === '*.*') return true;
  return name.startsWith('*.') ? groupOf(name) === groupOf(type) : name === type;
}

export function validateNames(errors: FieldErrors, names: readonly string[], path: string): void {
  for (const [i, name] of names.entries()) {
    const problem = checkName(name);
    if (problem) errors.add(`${path}[${i}]`, `Invalid value: ${JSON.stringify(name)}: ${problem}`);
  }
}

function checkName(name: string): string | undefined {
  if (name.toLowerCase() !== name) return 'resource name should not contain capital letters';
  if (name === '*') return "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources";
  if (withoutApi.includes(name)) return 'resources which do not have REST API/s cannot be encrypted';
  const group = groupOf(name);
  if (group === 'events.k8s.io')
    return "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. Use 'events' instead in the config file";
  if (group === 'extensions') return "'extensions' group has been removed and cannot be used for encryption";
  if (group === '*' && name !== '*.*') return 'encrypting the same resource across groups is not supported';
  return undefined;
}

/** Rejects duplicate or overlapping names in one list, because some of them would have no effect. */
export function validateNoOverlap(errors: FieldErrors, names: readonly string[], path: string): void {
  if (new Set(names).size < names.length)
    errors.add(path, 'Invalid value: the same resource cannot be specified multiple times');
  const masks = (name: string, other: string) =>
    name.startsWith('*.') && name !== other && matchesResource(other, name);
  if (names.some((name) => names.some((other) => masks(name, other))))
    errors.add(
      path,
      "Invalid value: using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as they will be masked",
    );
}
