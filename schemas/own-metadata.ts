/** Checks the labels and annotations of Troupe's own that users set, on an object and on its pod template. Pure. */
import type { FieldError } from './errors.js';
import { parseDurationMs } from './go/duration.js';
import { invalid } from './meta/field-errors.js';
import { controllerOf, type KubeObject } from './meta/object.js';
import { dns1123Subdomain } from './meta/names.js';
import { isQuantity } from './meta/quantity.js';
import { parseGatewayAddress } from './multicluster/gateway-address.js';
import { serviceLimits } from './multicluster/multicluster-service.js';
import { editDistance } from './nearest-word.js';
import { SHARED_NETWORK_PREFIX } from './stacks/stack-labels.js';

type Place = 'labels' | 'annotations';
/** Returns why a value is invalid. */
type Rule = (value: string) => string | undefined;

const oneOf =
  (...values: readonly string[]): Rule =>
  (value) =>
    values.includes(value) ? undefined : `must be ${values.map((one) => `"${one}"`).join(' or ')}`;
const flag = oneOf('true', 'false');
const count: Rule = (value) => (/^\d{1,9}$/.test(value) ? undefined : 'must be a whole number');
const duration: Rule = (value) => (parseDurationMs(value) === undefined ? 'must be a duration such as 2s' : undefined);
const quantity: Rule = (value) => (isQuantity(value) ? undefined : 'must be a quantity such as 500m or 100Mi');
const hubMark: Rule = (value) =>
  /^\d+\.\d+$/.test(value) ? undefined : "must be the member's status.heldAt; `troupe federation resume` sets it";
const gatewayAddresses: Rule = (value) => {
  const addresses = [...new Set(value.split(',').map((address) => address.trim()))];
  const isValid = addresses.length <= serviceLimits.addressesMax && addresses.every(parseGatewayAddress);
  return isValid ? undefined : `must list at most ${serviceLimits.addressesMax} remote addresses as HOST:PORT`;
};
const deletedVolume: Rule = (value) => {
  const names = value.split('/');
  const isValid = names.length === 2 && names.every((name) => dns1123Subdomain(name).length === 0);
  return isValid ? undefined : 'must have the form NODE/VOLUME; `troupe volume undelete` sets it';
};
/** Any value is valid, or the rule depends on more than the value and is part of its kind or of admission. */
const free: Rule = () => undefined;

const RULES: Readonly<Record<Place, Readonly<Record<string, Rule>>>> = {
  labels: {
    'scheduling.troupe.dev/pod-group': free,
    'troupe.dev/edge': (value) =>
      value === 'false' ? 'any value selects the node, so remove the label instead' : undefined,
    'troupe.dev/federated': free,
    'troupe.dev/shared': free,
    'troupe.dev/site': free,
    'troupe.dev/spare': free,
  },
  annotations: {
    'backup.troupe.dev/command': free,
    'backup.troupe.dev/container': free,
    'backup.troupe.dev/method': oneOf('Pause', 'Command', 'Live', 'Skip'),
    'logs.troupe.dev/multiline': flag,
    'scheduling.troupe.dev/pod-group-min': count,
    'simulated.troupe.dev/cpu-usage': quantity,
    'simulated.troupe.dev/exit-after': (value) => (value === 'never' ? undefined : duration(value)),
    'simulated.troupe.dev/exit-code': count,
    'simulated.troupe.dev/init-exit-code': count,
    'simulated.troupe.dev/log': free,
    'simulated.troupe.dev/memory-usage': quantity,
    'simulated.troupe.dev/missing-secrets': oneOf('wait', 'ignore'),
    'simulated.troupe.dev/never-ready': flag,
    'simulated.troupe.dev/start-delay': duration,
    'simulated.troupe.dev/start-error': free,
    'simulated.troupe.dev/stop-delay': duration,
    'troupe.dev/accept-restore': hubMark,
    'troupe.dev/adopt': free,
    'troupe.dev/adopted': free,
    'troupe.dev/hub-job': free,
    'troupe.dev/no-spare': free,
    'troupe.dev/container-options': free,
    'troupe.dev/dns-aliases': free,
    'troupe.dev/fenced': free,
    'troupe.dev/gateway-addresses': gatewayAddresses,
    'troupe.dev/hub-only': free,
    'troupe.dev/member-scaled': free,
    'troupe.dev/offline-api': flag,
    'troupe.dev/permitted-clusters': free,
    'troupe.dev/pod-template-path': free,
    'troupe.dev/release': free,
    'volume.troupe.dev/keep-deleted': flag,
    'volume.troupe.dev/undelete': deletedVolume,
  },
};
const PLACES: readonly Place[] = ['labels', 'annotations'];
const TYPO_EDITS_MAX = 2;
/** Comparing a key with all known ones is slow, and an object can have thousands. */
const COMPARED_KEYS_MAX = 32;

type Metadata = Partial<Record<Place, Readonly<Record<string, unknown>>>>;
const PARTS: readonly (readonly [path: string, read: (object: KubeObject) => Metadata | undefined])[] = [
  ['metadata', ({ metadata }) => metadata],
  ['spec.template.metadata', ({ spec }) => spec?.template?.metadata],
  ['spec.jobTemplate.spec.template.metadata', ({ spec }) => spec?.jobTemplate?.spec?.template?.metadata],
];

export interface MetadataVerdict {
  readonly errors: FieldError[];
  readonly warnings: string[];
}

/**
 * Checks only what the write changes. An object that has a controller gets warnings instead of errors, because it may
 * come from a template that an earlier version accepted. So does a Node, whose agent must be able to register.
 */
export function checkOwnMetadata(next: KubeObject, previous?: KubeObject): MetadataVerdict {
  const verdict: MetadataVerdict = { errors: [], warnings: [] };
  let compared = 0;
  for (const [path, read] of PARTS) {
    for (const place of PLACES) {
      const [entries, before] = [read(next)?.[place], previous && read(previous)?.[place]];
      if (entries === before || typeof entries !== 'object') continue;
      for (const key in entries) {
        const value = entries[key];
        if (!key.includes('troupe.dev/') || typeof value !== 'string' || value === before?.[key]) continue;
        const rule = place === 'labels' && key.startsWith(SHARED_NETWORK_PREFIX) ? flag : RULES[place][key];
        const reason = rule ? rule(value) : compared++ < COMPARED_KEYS_MAX && whyIneffective(key, place);
        if (!reason) continue;
        const field = `${path}.${place}[${key}]`;
        if (rule && !controllerOf(next) && next.kind !== 'Node') verdict.errors.push(invalid(field, value, reason));
        else verdict.warnings.push(`${field}: ${reason}`);
      }
    }
  }
  return verdict;
}

function whyIneffective(key: string, place: Place): string | undefined {
  const other = place === 'labels' ? 'annotations' : 'labels';
  if (RULES[other][key]) return `has no effect here; it belongs in ${other}`;
  const meant = Object.keys(RULES[place]).find(
    (known) => Math.abs(known.length - key.length) <= TYPO_EDITS_MAX && editDistance(key, known) <= TYPO_EDITS_MAX,
  );
  return meant && `has no effect; did you mean ${meant}?`;
}
