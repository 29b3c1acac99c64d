/**
 * apiextensions.k8s.io/v1 CustomResourceDefinition. The handling of custom resources themselves is in schemas/custom.
 */
import type { CustomResourceDefinition } from './definition.js';
import { validateDefinitionUpdate, validateNewDefinition } from './definition-rules.js';
import { markDefinitionTerminating } from './terminating.js';
import { checkNames } from './name-rules.js';
import { unknownFormats } from './unknown-formats.js';
import type { FieldError } from '../errors.js';
import { conditionOf } from '../meta/conditions.js';
import { column, defineKind, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../kinds/define-kind.js';
import type { Input } from '../kinds/input.js';
import { STATUS } from '../kinds/pod/pod-path.js';

interface Versioned {
  readonly spec?: { readonly versions?: readonly { readonly name?: string; readonly storage?: boolean }[] };
}

/** Works before defaults are applied, too. */
function storageVersionOf({ spec }: Versioned): string | undefined {
  return spec?.versions?.find(({ storage }) => storage)?.name;
}

/** Returns the stored versions with the current storage version added. */
function storedVersions(definition: Versioned, before: readonly string[] = []): readonly string[] {
  const stored = storageVersionOf(definition);
  return stored === undefined || before.includes(stored) ? before : [...before, stored];
}

/** The rules that prepare a write replace its `spec` or `status`. */
type WritableDefinition = { -readonly [Field in keyof CustomResourceDefinition]: CustomResourceDefinition[Field] };

function applyDefaults(definition: Input<Pick<CustomResourceDefinition, 'spec' | 'status'>>): void {
  const spec = (definition.spec ??= {});
  spec.names ??= {};
  spec.versions ??= [];
  for (const version of spec.versions) version.name ??= '';
  const { names } = spec;
  names.singular ||= names.kind?.toLowerCase();
  if (names.kind) names.listKind ||= `${names.kind}List`;
  spec.conversion ??= { strategy: 'None' };
  const service = spec.conversion.webhook?.clientConfig?.service;
  if (service) service.port ??= 443;
  definition.status ??= {};
  if (!definition.status.storedVersions?.length) definition.status.storedVersions = storedVersions(definition);
}

function validateStatusUpdate({ status }: CustomResourceDefinition): FieldError[] {
  const errors: FieldError[] = [];
  checkNames(errors, status?.acceptedNames ?? {}, STATUS.child('acceptedNames'));
  return errors;
}

/** Kubernetes warns of an unknown format only once, when it is new. */
function warningsOf(definition: CustomResourceDefinition, previous?: CustomResourceDefinition): string[] {
  const known = previous ? unknownFormats(previous) : [];
  const formats = unknownFormats(definition).filter((format) => !known.includes(format));
  return formats.map((format) => `unrecognized format ${JSON.stringify(format)}`);
}

export const customResourceDefinition = defineKind<WritableDefinition>({
  group: 'apiextensions.k8s.io',
  version: 'v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  shortNames: ['crd', 'crds'],
  categories: ['api-extensions'],
  namespaced: false,
  subresources: [{ name: 'status', kind: 'CustomResourceDefinition', verbs: STATUS_VERBS }],
  schema: 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition',
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,

  applyDefaults,
  prepareForCreate(definition) {
    definition.status = {
      acceptedNames: { kind: '', plural: '' },
      conditions: [],
      storedVersions: storedVersions(definition),
    };
  },
  targetRules: {
    '': {
      prepare(next, previous) {
        const status = previous.status ?? {};
        next.status = { ...status, storedVersions: storedVersions(next, status.storedVersions) };
      },
      validate: validateDefinitionUpdate,
    },
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
  },
  beginDeletion: markDefinitionTerminating,
  validate: validateNewDefinition,
  validateStatusUpdate,
  warningsOf,

  columns: [
    NAME_COLUMN,
    column('Scope', 'Cluster or Namespaced.'),
    column('Versions', 'The served versions.'),
    column('Created At', 'When the definition was created.', 'date'),
    wideColumn('Group', 'The API group.'),
    wideColumn('Kind', 'The kind of the objects.'),
    wideColumn('ShortNames', 'The short names of the resource.'),
    wideColumn('Established', 'Whether the resource is served.', 'boolean'),
  ],
  cells: ({ metadata, spec, status }) => [
    metadata.name,
    spec.scope,
    spec.versions
      .flatMap(({ name, served, storage }) => (served ? [storage ? `${name}(storage)` : name] : []))
      .sort()
      .join(','),
    metadata.creationTimestamp,
    spec.group,
    spec.names.kind,
    spec.names.shortNames?.join(',') ?? '',
    conditionOf(status?.conditions, 'Established')?.status === 'True',
  ],
});
