/** Parses the configuration of the PodSecurity admission plugin: exemptions, and defaults for unlabeled namespaces. */
import { duplicate, invalid } from '../../schemas/meta/field-errors.js';
import { dns1123Label, dns1123Subdomain, type NameRule } from '../../schemas/meta/names.js';
import { type Policy, policyOf } from '../pod-security/policy-labels.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { readPluginFields, throwIfInvalid } from './admission-configuration.js';

const GROUP = 'pod-security.admission.config.k8s.io';
const DOCUMENT = {
  kind: 'PodSecurityConfiguration',
  versions: [`${GROUP}/v1`, `${GROUP}/v1beta1`, `${GROUP}/v1alpha1`],
};
const MODES = ['enforce', 'enforce-version', 'audit', 'audit-version', 'warn', 'warn-version'];

export interface PodSecuritySettings {
  readonly defaults: Policy;
  readonly exempt: Readonly<Record<'usernames' | 'namespaces' | 'runtimeClasses', ReadonlySet<string>>>;
}

const nonEmpty: NameRule = (name) => (name === '' ? ['username must not be empty'] : []);

/** Throws AdmissionSettingsError. */
export function parsePodSecuritySettings(document: unknown): PodSecuritySettings {
  const reader = new FieldReader();
  const { defaults, exemptions } = readPluginFields(reader, document, DOCUMENT, ['defaults', 'exemptions']);
  const exempt = reader.fields(exemptions, 'exemptions', ['usernames', 'namespaces', 'runtimeClasses']);
  const names = (field: string, rule: NameRule): ReadonlySet<string> => {
    const path = `exemptions.${field}`;
    const all = reader.texts(exempt[field], path);
    for (const [i, name] of all.entries()) {
      const reason = rule(name);
      if (reason.length > 0) reader.reject(invalid(`${path}[${i}]`, name, reason.join(', ')));
      else if (all.indexOf(name) < i) reader.reject(duplicate(`${path}[${i}]`, name));
    }
    return new Set(all);
  };
  const settings = {
    defaults: readDefaults(reader, defaults),
    exempt: {
      usernames: names('usernames', nonEmpty),
      namespaces: names('namespaces', dns1123Label),
      runtimeClasses: names('runtimeClasses', dns1123Subdomain),
    },
  };
  throwIfInvalid(reader);
  return settings;
}

/** Defaults are parsed like namespace labels, except that `warn` does not inherit the `enforce` level. */
function readDefaults(reader: FieldReader, value: unknown): Policy {
  const fields = reader.fields(value, 'defaults', MODES);
  const labels = MODES.flatMap((mode) => {
    const text = reader.text(fields[mode], `defaults.${mode}`);
    return text === '' ? [] : [[`pod-security.kubernetes.io/${mode}`, text] as const];
  });
  const { policy, errors } = policyOf({
    'pod-security.kubernetes.io/warn': 'privileged',
    ...Object.fromEntries(labels),
  });
  for (const { field, message } of errors)
    reader.report(
      `${field.replace(/^metadata\.labels\[pod-security\.kubernetes\.io\/(.*)\]$/, 'defaults.$1')}: ${message}`,
    );
  return policy;
}
