/** The kinds that a CustomResourceDefinition defines. */
import type { FieldError } from '../errors.js';
import { defineKind, STATUS_VERBS } from '../kinds/define-kind.js';
import type { Conversion, CustomStructure, KindDefinition, ScalePaths, Subresource } from '../kinds/kind.js';
import { scaleSubresource } from '../kinds/scale.js';
import { apiVersionOf } from '../meta/group-version.js';
import { invalid } from '../meta/field-errors.js';
import type { KubeObject } from '../meta/object.js';
import { columnPrinterOf } from './columns.js';
import { CustomTypeRules } from './custom-type-rules.js';
import type { CustomResourceDefinition, DefinitionNames, DefinitionVersion, JsonSchema } from './definition.js';
import { finalizerWarnings } from './finalizer-warnings.js';
import { documentedSchema } from './open-api.js';
import { podTemplatePathOf } from './pod-template-path.js';
import { resourceValues } from './resource-values.js';
import { selectableFieldsOf } from './selectable-fields.js';
import { preparationsOf } from './status-rules.js';

/** A version without a schema preserves all fields of its objects. */
const ANYTHING: JsonSchema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

/**
 * Returns a kind for each served version and for the storage version, in the CRD's order. Only the storage version has
 * no `conversion`; for the others it just changes the apiVersion, even if the CRD names a webhook. Uses the accepted
 * names if there are any. Cheap, because a schema is only compiled for its first object.
 */
export function customKinds(definition: CustomResourceDefinition): readonly KindDefinition[] {
  const { spec, status } = definition;
  const names = status?.acceptedNames?.kind ? status.acceptedNames : spec.names;
  const stored = spec.versions.find(({ storage }) => storage);
  const build = (version: DefinitionVersion): KindDefinition =>
    kindOfVersion(definition, names, version, stored ?? version, kindIn);
  const all = spec.versions.map(build);
  function kindIn(apiVersion: string): KindDefinition {
    const name = apiVersion.slice(apiVersion.indexOf('/') + 1);
    const removed = { name, served: false, storage: false, subresources: stored?.subresources };
    return all.find(({ version }) => version === name) ?? build(removed);
  }
  return all.filter((_, at) => spec.versions[at]!.served || spec.versions[at] === stored);
}

function kindOfVersion(
  definition: CustomResourceDefinition,
  names: DefinitionNames,
  version: DefinitionVersion,
  stored: DefinitionVersion,
  kindIn: CustomStructure['kindIn'],
): KindDefinition {
  const { group, scope, versions } = definition.spec;
  const { name, subresources = {}, selectableFields } = version;
  const elsewhere = replicasElsewhere(group, versions, subresources.scale);
  const {
    kind,
    plural,
    listKind = `${kind}List`,
    singular = kind.toLowerCase(),
    shortNames = [],
    categories = [],
  } = names;
  const namespaced = scope === 'Namespaced';
  const schema = version.schema?.openAPIV3Schema ?? ANYTHING;
  const rules = new CustomTypeRules(schema, namespaced, subresources.scale);
  const preparations = preparationsOf(subresources.status !== undefined);
  /**
   * An object with the wrong kind gets only this error. If it was stored that way, it can still be updated, so that it
   * can be deleted.
   */
  const ofKind =
    (errorsOf: (object: KubeObject, previous: KubeObject) => FieldError[]) =>
    (object: KubeObject, previous: KubeObject): FieldError[] =>
      object.kind === kind || object.kind === previous.kind
        ? errorsOf(object, previous)
        : [invalid('kind', object.kind, `must be ${kind}`)];
  const update = {
    prepare: preparations.forUpdate,
    validate: ofKind((next, previous) => rules.validateUpdate(next, previous)),
  };
  return defineKind({
    group,
    version: name,
    kind,
    listKind,
    plural,
    singular,
    shortNames,
    categories,
    namespaced,
    subresources: subresourcesOf(subresources, kind, elsewhere, podTemplatePathOf(definition)),
    schema: `${group.split('.').reverse().join('.')}.${name}.${kind}`,
    custom: structureOf(rules, kindIn, () => documentedSchema(schema, selectableFields)),
    ...(version.deprecated
      ? { deprecation: version.deprecationWarning ?? `${group}/${name} ${kind} is deprecated` }
      : {}),
    hasGeneration: true,
    requiresResourceVersionOnUpdate: true,
    ...(version === stored
      ? {}
      : { conversion: apiVersionConversion({ group, version: stored.name }, { group, version: name }) }),
    selectableFields: selectableFieldsOf(selectableFields),
    applyDefaults: (object: KubeObject) => rules.applyDefaults(object),
    prepareForCreate: preparations.forCreate,
    prepareForStatusUpdate: preparations.forStatusUpdate,
    validate: (object: KubeObject) => ofKind(() => rules.validate(object))(object, { ...object, kind }),
    validateStatusUpdate: ofKind((next, previous) => rules.validateStatusUpdate(next, previous)),
    targetRules: { '': update, scale: update },
    warningsOf: finalizerWarnings,
    ...columnPrinterOf(version.additionalPrinterColumns),
  });
}

function structureOf(
  rules: CustomTypeRules,
  kindIn: CustomStructure['kindIn'],
  document: () => CustomStructure['openApi'],
): CustomStructure {
  return {
    kindIn,
    prune: (object) => rules.prune(object),
    get values() {
      return resourceValues(rules.root);
    },
    get openApi() {
      return document();
    },
  };
}

function apiVersionConversion(
  stored: Parameters<typeof apiVersionOf>[0],
  shown: Parameters<typeof apiVersionOf>[0],
): Conversion {
  const renamed = (apiVersion: string) => (object: KubeObject) => ({ ...object, apiVersion });
  return { toStored: renamed(apiVersionOf(stored)), fromStored: renamed(apiVersionOf(shown)) };
}

/** The replicas paths of the versions whose path differs from that of `scale`. */
function replicasElsewhere(
  group: string,
  versions: readonly DefinitionVersion[],
  scale: ScalePaths | undefined,
): ScalePaths['elsewhere'] {
  const paths = versions.flatMap(({ name, subresources }) => {
    const path = subresources?.scale?.specReplicasPath;
    return scale && path && path !== scale.specReplicasPath ? [[apiVersionOf({ group, version: name }), path]] : [];
  });
  return paths.length > 0 ? (Object.fromEntries(paths) as ScalePaths['elsewhere']) : undefined;
}

/** In the order that discovery lists them. */
function subresourcesOf(
  { status, scale }: NonNullable<DefinitionVersion['subresources']>,
  kind: string,
  elsewhere: ScalePaths['elsewhere'],
  podTemplatePath: string | undefined,
): readonly Subresource[] {
  const all: Subresource[] = [];
  if (status) all.push({ name: 'status', kind, verbs: STATUS_VERBS });
  const more = { ...(elsewhere && { elsewhere }), ...(podTemplatePath && { podTemplatePath }) };
  if (scale) all.push({ ...scaleSubresource, paths: { ...scale, ...more } });
  return all;
}
