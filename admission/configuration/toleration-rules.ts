/** Parses the configuration of the PodTolerationRestriction admission plugin. */
import type { Toleration } from '../../schemas/meta/object.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { readPluginFields, throwIfInvalid } from './admission-configuration.js';

const DOCUMENT = { kind: 'Configuration', versions: ['podtolerationrestriction.admission.k8s.io/v1alpha1'] };

/** Applies to namespaces without toleration annotations. */
export interface TolerationRules {
  readonly default: readonly Toleration[];
  readonly whitelist: readonly Toleration[];
}

/** Throws AdmissionSettingsError. */
export function parseTolerationRules(document: unknown): TolerationRules {
  const reader = new FieldReader();
  const fields = readPluginFields(reader, document, DOCUMENT, ['default', 'whitelist']);
  const read = (name: string) =>
    reader.list(fields[name], name).map((entry, i): Toleration => {
      const path = `${name}[${i}]`;
      const { tolerationSeconds, ...texts } = reader.fields(entry, path, [
        'key',
        'operator',
        'value',
        'effect',
        'tolerationSeconds',
      ]);
      const entries = Object.entries(texts).map(([key, text]) => [key, reader.text(text, `${path}.${key}`)]);
      const seconds = reader.wholeNumber(tolerationSeconds, `${path}.tolerationSeconds`);
      return { ...Object.fromEntries(entries), ...(tolerationSeconds !== undefined && { tolerationSeconds: seconds }) };
    });
  const rules = { default: read('default'), whitelist: read('whitelist') };
  throwIfInvalid(reader);
  return rules;
}
