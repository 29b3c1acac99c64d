/** Validates a CRD's versions, with their schemas, subresources, printer columns and selectable fields. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import { type Path, SPEC } from '../kinds/pod/pod-path.js';
import { deepEqual } from '../meta/deep-equal.js';
import { invalid, required } from '../meta/field-errors.js';
import { dns1035Label } from '../meta/names.js';
import type { CustomResourceDefinition, DefinitionVersion } from './definition.js';
import { schemaErrors } from './schema-rules.js';
import { checkColumn, checkDeprecation, checkSelectableFields, checkSubresources } from './version-rules.js';

type Spec = CustomResourceDefinition['spec'];

/** Parts that are identical in all versions are left to `checkCommonParts`. */
export function checkVersions(errors: Errors, spec: Spec): void {
  const { versions } = spec;
  const path = SPEC.child('versions');
  versions.forEach(({ schema }, at) => {
    if (!schema?.openAPIV3Schema) errors.push(required(path.index(at).child('schema').child('openAPIV3Schema')));
  });
  versions.forEach((version, at) => {
    const own = path.index(at);
    const messages = dns1035Label(version.name);
    if (messages.length > 0) errors.push(invalid(own.child('name'), version.name, messages.join(',')));
    checkDeprecation(errors, version, own);
    for (const part of PARTS) if (!isCommon(part, spec)) part.check(errors, version, own, spec);
  });
  if (new Set(versions.map(({ name }) => name)).size < versions.length) {
    errors.push(invalid(path, shown(spec), 'must contain unique version names'));
  }
  if (versions.filter(({ storage }) => storage).length !== 1) {
    errors.push(invalid(path, shown(spec), 'must have exactly one version marked as storage version'));
  }
  // Kubernetes' internal type repeats the first version's name in `spec.version`.
  const messages = dns1035Label(versions[0]?.name ?? 'none');
  if (messages.length > 0) errors.push(invalid(SPEC.child('version'), versions[0]!.name, messages.join(',')));
}

export function checkCommonParts(errors: Errors, spec: Spec): void {
  const [first] = spec.versions;
  for (const part of PARTS) if (first && isCommon(part, spec)) part.check(errors, first, SPEC, spec);
}

/** A per-version field. If it is identical in all versions, Kubernetes reports its errors under `spec` instead. */
interface Part {
  readonly field: 'schema' | 'subresources' | 'additionalPrinterColumns' | 'selectableFields';
  check(errors: Errors, version: DefinitionVersion, path: Path, spec: Spec): void;
}

const isCommon = ({ field }: Pick<Part, 'field'>, { versions }: Spec): boolean =>
  versions.every((version) => deepEqual(version[field], versions[0]![field]));

const PARTS: readonly Part[] = [
  {
    field: 'schema',
    check(errors, version, path, spec) {
      const schema = version.schema?.openAPIV3Schema;
      const versions = path === SPEC ? spec.versions : [version];
      const hasStatus = versions.some(({ subresources }) => subresources?.status);
      const at = path.child(path === SPEC ? 'validation' : 'schema').child('openAPIV3Schema');
      if (schema) errors.push(...schemaErrors(schema, hasStatus, at));
    },
  },
  {
    field: 'subresources',
    check(errors, { subresources }, path) {
      if (subresources) checkSubresources(errors, subresources, path.child('subresources'));
    },
  },
  {
    field: 'additionalPrinterColumns',
    check(errors, { additionalPrinterColumns: columns = [] }, path) {
      columns.forEach((column, at) => checkColumn(errors, column, path.child('additionalPrinterColumns').index(at)));
    },
  },
  {
    field: 'selectableFields',
    check(errors, { selectableFields = [], schema }, path) {
      const root = schema?.openAPIV3Schema;
      if (root) checkSelectableFields(errors, selectableFields, root, path.child('selectableFields'));
    },
  },
];

/** The versions as errors print them: in Kubernetes' internal form, without the parts that all versions share. */
function shown(spec: Spec): unknown {
  const part = (version: DefinitionVersion, field: Part['field']) =>
    isCommon({ field }, spec) ? null : (version[field] ?? null);
  return spec.versions.map((version) => ({
    Name: version.name,
    Served: version.served,
    Storage: version.storage,
    Deprecated: version.deprecated ?? false,
    DeprecationWarning: version.deprecationWarning ?? null,
    Schema: part(version, 'schema'),
    Subresources: part(version, 'subresources'),
    AdditionalPrinterColumns: part(version, 'additionalPrinterColumns'),
    SelectableFields: part(version, 'selectableFields'),
  }));
}
