import test from 'ava';
import type { CustomResourceDefinition, JsonSchema } from '../../../../schemas/custom/definition.js';
import { customResourceDefinition } from '../../../../schemas/custom/custom-resource-definition.js';
import { definitionOf } from './a-definition.js';

type Spec = CustomResourceDefinition['spec'];

const text: JsonSchema = { type: 'string' };
const field = (a: JsonSchema): JsonSchema => ({ type: 'object', properties: { a } });

/** A CRD after create preparation and defaulting. */
function created(schema: JsonSchema, change: (definition: any) => void = () => {}): CustomResourceDefinition {
  const definition = structuredClone(definitionOf(schema));
  change(definition);
  customResourceDefinition.prepareForCreate!(definition, undefined as never);
  customResourceDefinition.applyDefaults(definition);
  return definition;
}

const textsOf = (definition: CustomResourceDefinition) =>
  customResourceDefinition.validate(definition).map(({ field: at, message }) => `${at}: ${message}`);
const problems = (schema: JsonSchema, change?: (definition: any) => void) => textsOf(created(schema, change));

const AT = 'spec.validation.openAPIV3Schema';

test('missing names default from the kind, and the storage version is added to storedVersions', (t) => {
  const definition = created(field(text), ({ spec }) => {
    spec.names = { plural: 'widgets', kind: 'Widget' };
  });
  t.deepEqual(definition.spec.names, { plural: 'widgets', kind: 'Widget', singular: 'widget', listKind: 'WidgetList' });
  t.deepEqual(definition.spec.conversion, { strategy: 'None' });
  t.deepEqual(definition.status?.storedVersions, ['v1']);
  t.deepEqual(textsOf(definition), []);
});

const badSchemas: readonly [JsonSchema, ...string[]][] = [
  [{}, `${AT}.type: Required value: must not be empty at the root`],
  [field({}), `${AT}.properties[a].type: Required value: must not be empty for specified object fields`],
  [field({ type: 'array' }), `${AT}.properties[a].items: Required value: must be specified`],
  [
    field({ ...text, anyOf: [{ type: 'string', minLength: 1 }] }),
    `${AT}.properties[a].anyOf[0].type: Forbidden: must be empty to be structural`,
  ],
  [
    { ...field(text), anyOf: [{ required: ['b'], properties: { b: {} } }] },
    `${AT}.properties[b]: Required value: because it is defined in ${AT}.anyOf[0].properties[b]`,
  ],
  [
    { type: 'object', properties: { metadata: { type: 'object', properties: { labels: { type: 'object' } } } } },
    `${AT}.properties[metadata]: Forbidden: must not specify anything other than name and generateName, but metadata is implicitly specified`,
  ],
  [
    field({ ...text, default: 1 }),
    `${AT}.properties[a].default: Invalid value: "integer":  in body must be of type string: "integer"`,
  ],
  [
    field({ ...field(text), default: { b: 1 } }),
    `${AT}.properties[a].default: Invalid value: {"b":1}: must not have unknown fields`,
  ],
  [
    field({ ...text, default: 'x', 'x-kubernetes-validations': [{ rule: 'self.size() > 1', message: 'too short' }] }),
    `${AT}.properties[a].default: Invalid value: "x": too short`,
  ],
  [
    field({ type: 'array', items: text, uniqueItems: true }),
    `${AT}.properties[a].uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic`,
  ],
  [
    field({ type: 'array', 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a'], items: field(text) }),
    `${AT}.properties[a].items.properties[a].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property`,
  ],
  [
    field({ ...text, pattern: '(' }),
    `${AT}.properties[a].pattern: Invalid value: "(": must be a valid regular expression, but isn't: error parsing regexp: missing closing ): \`(\``,
  ],
  [
    field({ ...text, 'x-kubernetes-validations': [{ rule: 'self.b' }] }),
    `${AT}.properties[a].x-kubernetes-validations[0].rule: Invalid value: {"Rule":"self.b","Message":"","MessageExpression":"","Reason":null,"FieldPath":"","OptionalOldSelf":null}: compilation failed: ERROR: <input>:1:5: type 'string' does not support field selection\n | self.b\n | ....^`,
  ],
];

test('a non-structural schema, or invalid defaults, lists or rules, get the Kubernetes errors', (t) => {
  for (const [schema, ...texts] of badSchemas) t.deepEqual(problems(schema), texts);
});

test('a schema nested more than 300 levels deep is rejected', (t) => {
  let schema = text;
  for (let depth = 0; depth < 400; depth++) schema = field(schema);
  t.deepEqual(problems(schema), [`${AT}: Invalid value: "": must not have more than 300 levels`]);
});

const badSpecs: readonly [change: (spec: any) => void, ...string[]][] = [
  [
    (spec) => (spec.names.plural = 'others'),
    'metadata.name: Invalid value: "widgets.example.com": must be spec.names.plural+"."+spec.group',
  ],
  [(spec) => (spec.scope = 'Any'), 'spec.scope: Unsupported value: "Any": supported values: "Cluster", "Namespaced"'],
  [
    (spec) => (spec.versions[0].storage = false),
    'spec.versions: Invalid value: [{"Name":"v1","Served":true,"Storage":false,"Deprecated":false,"DeprecationWarning":null,"Schema":null,"Subresources":null,"AdditionalPrinterColumns":null,"SelectableFields":null}]: must have exactly one version marked as storage version',
    'status.storedVersions: Invalid value: []: must have at least one stored version',
  ],
  [
    (spec) => (spec.versions[0].subresources = { scale: { specReplicasPath: '.status.a', statusReplicasPath: '' } }),
    'spec.subresources.scale.specReplicasPath: Invalid value: ".status.a": should be a json path under .spec',
    'spec.subresources.scale.statusReplicasPath: Required value',
  ],
  [
    (spec) => (spec.versions[0].additionalPrinterColumns = [{ name: 'A', type: 'text', jsonPath: 'a' }]),
    'spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string',
    'spec.additionalPrinterColumns[0].JSONPath: Invalid value: "a": must be a simple json path starting with .',
  ],
  [
    (spec) => (spec.versions[0].selectableFields = [{ jsonPath: '.b' }]),
    'spec.selectableFields[0].jsonPath: Invalid value: ".b": is an invalid path: does not refer to a valid field',
  ],
  [
    (spec) => (spec.conversion = { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v2'] } }),
    'spec.conversion.webhookClientConfig: Required value: required when strategy is set to Webhook',
    'spec.conversion.conversionReviewVersions: Invalid value: ["v2"]: must include at least one of v1, v1beta1',
  ],
  [
    (spec) => (spec.preserveUnknownFields = true),
    'spec.preserveUnknownFields: Invalid value: true: cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead',
  ],
];

test('names, versions, subresources, columns and conversion are checked', (t) => {
  for (const [change, ...texts] of badSpecs)
    t.deepEqual(
      problems(field(text), ({ spec }) => change(spec)),
      texts,
    );
});

test('a CRD in a k8s.io group requires the api-approved annotation', (t) => {
  const inGroup = (annotations: object) =>
    problems(field(text), (definition) => {
      definition.spec.group = 'x.k8s.io';
      definition.metadata = { name: 'widgets.x.k8s.io', annotations };
    });
  t.is(inGroup({}).length, 1);
  t.deepEqual(inGroup({ 'api-approved.kubernetes.io': 'https://github.com/kubernetes/enhancements/pull/1' }), []);
  t.deepEqual(inGroup({ 'api-approved.kubernetes.io': 'unapproved, an experiment' }), []);
});

test('an update cannot change the scope, and adds a new storage version to storedVersions', (t) => {
  const previous = created(field(text));
  const established = { ...previous.status, conditions: [{ type: 'Established', status: 'True' }] };
  const update = customResourceDefinition.targetRules!['']!;
  const next: { spec: any; status?: any } & CustomResourceDefinition = structuredClone(previous) as never;
  const [v1] = next.spec.versions as Spec['versions'];
  next.spec.versions = [
    { ...v1, name: 'v2' },
    { ...v1, storage: false },
  ];
  next.spec.scope = 'Cluster';
  update.prepare(next, { ...previous, status: established });
  t.deepEqual(next.status?.storedVersions, ['v1', 'v2']);
  t.deepEqual(
    update.validate(next, { ...previous, status: established }).map(({ field: at, message }) => `${at}: ${message}`),
    ['spec.scope: Invalid value: "Cluster": field is immutable'],
  );
});

test('an unrecognized format causes a warning only when it is new', (t) => {
  const definition = created(field({ ...text, format: 'colour' }));
  t.deepEqual(customResourceDefinition.warningsOf!(definition), ['unrecognized format "colour"']);
  t.deepEqual(customResourceDefinition.warningsOf!(definition, definition), []);
});
