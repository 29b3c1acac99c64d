/** Parses the PodTopologySpread plugin's arguments: default constraints for pods that have none. */
import type { FieldError } from '../../../schemas/errors.js';
import type { SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import {
  duplicate,
  forbidden,
  invalid,
  notSupported,
  pushInvalid,
  required,
} from '../../../schemas/meta/field-errors.js';
import { qualifiedName } from '../../../schemas/meta/names.js';
import { systemSpread } from './default-profile.js';
import { child, type Fields, type FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';

const FIELDS = [
  'maxSkew',
  'topologyKey',
  'whenUnsatisfiable',
  'labelSelector',
  'minDomains',
  'nodeAffinityPolicy',
  'nodeTaintsPolicy',
];
const WHEN = ['DoNotSchedule', 'ScheduleAnyway'];
const POLICIES = ['Honor', 'Ignore'];

export function readDefaultSpread(reader: FieldReader, args: Fields, path: string): Partial<SchedulerProfile> {
  const at = child(path, 'defaultConstraints');
  const typeAt = child(path, 'defaultingType');
  const entries = reader.list(args['defaultConstraints'], at);
  const constraints = entries.map((entry, i) => readConstraint(reader, entry, `${at}[${i}]`));
  const type = reader.text(args['defaultingType'], typeAt, 'System');
  if (type !== 'System' && type !== 'List') reader.reject(notSupported(typeAt, type, ['System', 'List']));
  else if (type === 'System' && constraints.length > 0)
    reader.reject(invalid(typeAt, type, 'when .defaultConstraints are not empty'));
  rejectDuplicates(reader, constraints, at);
  return { defaultSpread: type === 'List' ? constraints : systemSpread };
}

function readConstraint(reader: FieldReader, value: unknown, path: string): SpreadConstraint {
  const fields = reader.fields(value, path, FIELDS);
  const text = (name: string, fallback = '') => reader.text(fields[name], child(path, name), fallback);
  const maxSkew = reader.wholeNumber(fields['maxSkew'], child(path, 'maxSkew'));
  const topologyKey = text('topologyKey');
  const when = text('whenUnsatisfiable');
  const [affinity, taints] = [text('nodeAffinityPolicy', 'Honor'), text('nodeTaintsPolicy', 'Ignore')];
  const minDomains = reader.wholeNumber(fields['minDomains'], child(path, 'minDomains'), 1);
  const errors: FieldError[] = [];
  if (maxSkew <= 0) errors.push(invalid(child(path, 'maxSkew'), maxSkew, 'not in valid range (0, inf)'));
  if (topologyKey === '') errors.push(required(child(path, 'topologyKey'), 'can not be empty'));
  else pushInvalid(errors, child(path, 'topologyKey'), topologyKey, qualifiedName(topologyKey));
  if (when === '') errors.push(required(child(path, 'whenUnsatisfiable'), 'can not be empty'));
  else if (!WHEN.includes(when)) errors.push(notSupported(child(path, 'whenUnsatisfiable'), when, WHEN));
  if (fields['labelSelector']) {
    const reason = 'constraint must not define a selector, as they deduced for each pod';
    errors.push(forbidden(child(path, 'labelSelector'), reason));
  }
  if (minDomains < 1) errors.push(invalid(child(path, 'minDomains'), minDomains, 'must be greater than zero'));
  if (!POLICIES.includes(affinity)) errors.push(notSupported(child(path, 'nodeAffinityPolicy'), affinity, POLICIES));
  if (!POLICIES.includes(taints)) errors.push(notSupported(child(path, 'nodeTaintsPolicy'), taints, POLICIES));
  reader.reject(...errors);
  return {
    topologyKey,
    maxSkew,
    minDomains,
    isHard: when === 'DoNotSchedule',
    honorsAffinity: affinity === 'Honor',
    honorsTaints: taints === 'Honor',
  };
}

function rejectDuplicates(reader: FieldReader, constraints: readonly SpreadConstraint[], path: string): void {
  const seen = new Set<string>();
  for (const [i, { topologyKey, isHard }] of constraints.entries()) {
    const pair = `{${topologyKey}, ${isHard ? WHEN[0] : WHEN[1]}}`;
    if (seen.has(pair)) reader.reject(duplicate(`${path}[${i}]`, pair));
    seen.add(pair);
  }
}
