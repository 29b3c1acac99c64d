/** Parses Kubernetes' AdmissionConfiguration file (apiserver.config.k8s.io), which configures admission plugins. */
import { duplicate, required } from '../../schemas/meta/field-errors.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';

const VERSIONS: readonly unknown[] = ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1'];

export interface PluginConfiguration {
  readonly name: string;
  /** A separate file that holds the plugin's configuration. */
  readonly path: string;
  readonly configuration: unknown;
}

/** The message has one line per problem. */
export class AdmissionSettingsError extends Error {
  override readonly name = 'AdmissionSettingsError';
}

/** `document` is parsed YAML or JSON. Throws an AdmissionSettingsError that lists every problem. */
export function parseAdmissionConfiguration(document: unknown): readonly PluginConfiguration[] {
  const reader = new FieldReader();
  const fields = reader.fields(document, '', ['apiVersion', 'kind', 'plugins']);
  if (!VERSIONS.includes(fields['apiVersion']) || fields['kind'] !== 'AdmissionConfiguration')
    throw new AdmissionSettingsError(
      'expected "apiVersion: apiserver.config.k8s.io/v1" and "kind: AdmissionConfiguration"',
    );
  const all = reader.list(fields['plugins'], 'plugins').map((entry, i) => {
    const path = `plugins[${i}]`;
    const { name, path: file, configuration } = reader.fields(entry, path, ['name', 'path', 'configuration']);
    if (!name) reader.reject(required(`${path}.name`));
    return { name: reader.text(name, `${path}.name`), path: reader.text(file, `${path}.path`), configuration };
  });
  for (const [i, { name }] of all.entries())
    if (all.findIndex((entry) => entry.name === name) < i) reader.reject(duplicate(`plugins[${i}].name`, name));
  throwIfInvalid(reader);
  return all;
}

/** Throws AdmissionSettingsError if the reader has recorded any problem. */
export function throwIfInvalid({ problems }: FieldReader): void {
  if (problems.length > 0) throw new AdmissionSettingsError(problems.join('\n'));
}

/**
 * Returns the top-level fields of a plugin's configuration. Throws AdmissionSettingsError for a wrong kind or version.
 */
export function readPluginFields(
  reader: FieldReader,
  document: unknown,
  { kind, versions }: { readonly kind: string; readonly versions: readonly string[] },
  known: readonly string[],
): Readonly<Record<string, unknown>> {
  const fields = reader.fields(document, '', ['apiVersion', 'kind', ...known]);
  if (fields['kind'] !== kind || !versions.includes(String(fields['apiVersion'])))
    throw new AdmissionSettingsError(`expected "apiVersion: ${versions[0]}" and "kind: ${kind}"`);
  return fields;
}
