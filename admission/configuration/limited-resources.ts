/** Parses the configuration of the ResourceQuota admission plugin: resources that can only be used under a quota. */
import { required } from '../../schemas/meta/field-errors.js';
import type { ScopeRequirement } from '../../schemas/kinds/quota/usage.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import type { LimitedResource } from '../../schemas/kinds/quota/uncovered-usage.js';
import { readPluginFields, throwIfInvalid } from './admission-configuration.js';

const VERSIONS = [
  'apiserver.config.k8s.io/v1',
  'resourcequota.admission.k8s.io/v1beta1',
  'resourcequota.admission.k8s.io/v1alpha1',
];

/** Throws AdmissionSettingsError. */
export function parseLimitedResources(document: unknown): readonly LimitedResource[] {
  const reader = new FieldReader();
  const isNew = (document as { kind?: unknown } | null)?.kind === 'ResourceQuotaConfiguration';
  const form = isNew
    ? { kind: 'ResourceQuotaConfiguration', versions: VERSIONS.slice(0, 1) }
    : { kind: 'Configuration', versions: VERSIONS.slice(1) };
  const listed = reader.list(
    readPluginFields(reader, document, form, ['limitedResources'])['limitedResources'],
    'limitedResources',
  );
  const limited = listed.map((entry, i): LimitedResource => {
    const path = `limitedResources[${i}]`;
    const fields = reader.fields(entry, path, ['apiGroup', 'resource', 'matchContains', 'matchScopes']);
    const [group, resource] = [
      reader.text(fields['apiGroup'], `${path}.apiGroup`),
      reader.text(fields['resource'], `${path}.resource`),
    ];
    if (resource === '') reader.reject(required(`${path}.resource`));
    return {
      type: group ? `${resource}.${group}` : resource,
      matchContains: reader.texts(fields['matchContains'], `${path}.matchContains`),
      matchScopes: reader
        .list(fields['matchScopes'], `${path}.matchScopes`)
        .map((scope, j) => readScope(reader, scope, `${path}.matchScopes[${j}]`)),
    };
  });
  throwIfInvalid(reader);
  return limited;
}

function readScope(reader: FieldReader, value: unknown, path: string): ScopeRequirement {
  const fields = reader.fields(value, path, ['scopeName', 'operator', 'values']);
  const text = (name: string) => reader.text(fields[name], `${path}.${name}`);
  return {
    scopeName: text('scopeName'),
    operator: text('operator'),
    values: reader.texts(fields['values'], `${path}.values`),
  };
}
