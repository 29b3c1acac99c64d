/** Parses the configuration of the EventRateLimit admission plugin. */
import { invalid, notSupported } from '../../schemas/meta/field-errors.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { readPluginFields, throwIfInvalid } from './admission-configuration.js';

const eventLimitTypes = ['Namespace', 'Server', 'SourceAndObject', 'User'] as const;
const DOCUMENT = { kind: 'Configuration', versions: ['eventratelimit.admission.k8s.io/v1alpha1'] };
const KEYS_MAX = 4_096;

export interface EventLimit {
  readonly type: (typeof eventLimitTypes)[number];
  readonly perSecond: number;
  /** The size of the token bucket. */
  readonly burst: number;
  /** The maximum number of namespaces, users or objects that are tracked. */
  readonly keysMax: number;
}

/** Throws AdmissionSettingsError. */
export function parseEventLimits(document: unknown): readonly EventLimit[] {
  const reader = new FieldReader();
  const listed = reader.list(readPluginFields(reader, document, DOCUMENT, ['limits'])['limits'], 'limits');
  if (listed.length === 0) reader.reject(invalid('limits', null, 'must not be empty'));
  const limits = listed.flatMap((entry, i) => {
    const path = `limits[${i}]`;
    const fields = reader.fields(entry, path, ['type', 'qps', 'burst', 'cacheSize']);
    const number = (name: string) => reader.wholeNumber(fields[name], `${path}.${name}`);
    const type = eventLimitTypes.find((known) => known === fields['type']);
    const [perSecond, burst, keys] = [number('qps'), number('burst'), number('cacheSize')];
    if (burst <= 0) reader.reject(invalid(`${path}.burst`, burst, 'must be positive'));
    if (perSecond <= 0) reader.reject(invalid(`${path}.qps`, perSecond, 'must be positive'));
    if (keys < 0 && type !== 'Server') reader.reject(invalid(`${path}.cacheSize`, keys, 'must not be negative'));
    if (type) return [{ type, perSecond, burst, keysMax: keys || KEYS_MAX }];
    reader.reject(notSupported(`${path}.type`, fields['type'] ?? '', eventLimitTypes));
    return [];
  });
  throwIfInvalid(reader);
  return limits;
}
