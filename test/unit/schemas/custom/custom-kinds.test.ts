import test from 'ava';
import { customKinds } from '../../../../schemas/custom/custom-kinds.js';
import type { JsonSchema } from '../../../../schemas/custom/definition.js';
import type { FieldError } from '../../../../schemas/errors.js';
import { ExactNumber } from '../../../../schemas/json/exact-number.js';
import { aDefinition, aWidget, definitionOf } from './a-definition.js';

const text: JsonSchema = { type: 'string' };
const textsOf = (errors: readonly FieldError[]) => errors.map(({ field, message }) => `${field}: ${message}`);

test('each served version is a kind of the same type, and only the storage version has no conversion', (t) => {
  const { spec, ...definition } = aDefinition({ type: 'object' });
  const [v1] = spec.versions;
  const versions = [
    { ...v1!, name: 'v1beta1', storage: false, deprecated: true },
    { ...v1!, name: 'v1' },
    { ...v1!, name: 'v0', storage: false, served: false },
  ];
  const kinds = customKinds({ ...definition, spec: { ...spec, versions } });
  t.deepEqual(
    kinds.map(({ type, version, conversion }) => [type, version, conversion !== undefined]),
    [
      ['widgets.example.com', 'v1beta1', true],
      ['widgets.example.com', 'v1', false],
    ],
  );
  t.is(kinds[0]!.conversion!.toStored(aWidget()).apiVersion, 'example.com/v1');
  t.is(kinds[0]!.conversion!.fromStored(aWidget()).apiVersion, 'example.com/v1beta1');
  t.is(kinds[0]!.deprecation, 'example.com/v1beta1 Widget is deprecated');
  t.deepEqual(kinds[1]!.shortNames, ['wd']);
  t.is(kinds[1]!.schema, 'com.example.v1.Widget');
});

test('a custom resource is pruned, defaulted and validated', (t) => {
  const size: JsonSchema = { type: 'integer', default: 3, minimum: 1 };
  const [kind] = customKinds(aDefinition({ type: 'object', properties: { color: text, size }, required: ['color'] }));
  const { object, unknown } = kind!.custom!.prune(aWidget({ color: 'red', weight: 1, size: null }));
  t.deepEqual(unknown, ['spec.weight']);
  kind!.applyDefaults(object);
  t.deepEqual(object['spec'], { color: 'red', size: 3 });
  t.deepEqual(kind!.validate(object), []);
  t.deepEqual(textsOf(kind!.validate(aWidget({ size: 'big' }))), [
    'spec.size: Invalid value: "string": spec.size in body must be of type integer: "string"',
    'spec.color: Required value',
  ]);
});

test('metadata is pruned and validated as ObjectMeta, including in embedded resources', (t) => {
  const resource: JsonSchema = {
    type: 'object',
    'x-kubernetes-embedded-resource': true,
    'x-kubernetes-preserve-unknown-fields': true,
  };
  const [kind] = customKinds(aDefinition(resource));
  const prune = (spec: object) => kind!.custom!.prune(aWidget(spec));
  const { object, unknown } = prune({ kind: 'Pod', metadata: { name: 'a/b', size: 1 }, free: { any: 1 } });
  t.deepEqual(unknown, ['spec.metadata.size']);
  t.deepEqual(object['spec'], { kind: 'Pod', metadata: { name: 'a/b' }, free: { any: 1 } });
  t.deepEqual(textsOf(kind!.validate(object)), [
    'spec.apiVersion: Required value',
    `spec.metadata.name: Invalid value: "a/b": may not contain '/'`,
  ]);
  t.is(
    prune({ metadata: { labels: 1 } }).error,
    'spec.metadata: Invalid value: {"labels":1}: json: cannot unmarshal number into Go struct field ObjectMeta.labels of type map[string]string',
  );
});

test('a set list rejects duplicates, unless the old object already had them', (t) => {
  const list: JsonSchema = { type: 'array', items: text, 'x-kubernetes-list-type': 'set' };
  const [kind] = customKinds(aDefinition(list));
  const twice = ['a', 'b', 'a', 'a'];
  t.deepEqual(textsOf(kind!.validate(aWidget(twice))), ['spec[2]: Duplicate value: "a"']);
  const update = kind!.targetRules!['']!;
  t.deepEqual(update.validate(aWidget([...twice, 'c']), aWidget(twice)), []);
  t.is(update.validate(aWidget(twice), aWidget(['a'])).length, 1);
});

const status: JsonSchema = { type: 'object', properties: { ready: { type: 'integer' } } };
const withStatus = definitionOf(
  { type: 'object', properties: { spec: { type: 'object', properties: { size: { type: 'integer' } } }, status } },
  { subresources: { status: {} } },
);

test('status is written only through the status subresource, which changes nothing else', (t) => {
  const [kind] = customKinds(withStatus);
  const created = aWidget({ size: 1 }, { status: { ready: 1 } });
  kind!.prepareForCreate!(created, undefined as never);
  t.false('status' in created);

  const previous = aWidget({ size: 1 }, { status: { ready: 1 } });
  const updated = aWidget({ size: 2 }, { status: { ready: 2 } });
  kind!.targetRules!['']!.prepare(updated, previous);
  t.deepEqual(updated, aWidget({ size: 2 }, { status: { ready: 1 } }));

  const reported = aWidget({ size: 3 }, { status: { ready: 3 }, more: true });
  reported.metadata.labels = { a: 'b' };
  kind!.prepareForStatusUpdate!(reported, previous);
  t.deepEqual(reported, aWidget({ size: 1 }, { status: { ready: 3 } }));
  t.deepEqual(textsOf(kind!.validateStatusUpdate!(aWidget({}, { status: { ready: 'x' } }), previous)), [
    'status.ready: Invalid value: "string": ready in body must be of type integer: "string"',
  ]);
});

test('without a status subresource, a status change is kept and bumps the generation', (t) => {
  const [kind] = customKinds(definitionOf({ type: 'object', properties: { status } }));
  const next = aWidget(undefined, { status: { ready: 2 } });
  kind!.targetRules!['']!.prepare(next, aWidget(undefined, { status: { ready: 1 } }));
  t.is(next.metadata.generation, 1);
  t.deepEqual(next['status'], { ready: 2 });
});

test('CEL rules run on create and update, but only if schema validation passes', (t) => {
  const spec: JsonSchema = {
    type: 'object',
    required: ['size'],
    properties: { size: { type: 'integer' } },
    'x-kubernetes-validations': [{ rule: 'self.size >= oldSelf.size', message: 'may only grow', fieldPath: '.size' }],
  };
  const [kind] = customKinds(aDefinition(spec));
  const update = kind!.targetRules!['']!;
  t.deepEqual(kind!.validate(aWidget({ size: 1 })), []);
  t.deepEqual(textsOf(update.validate(aWidget({ size: 1 }), aWidget({ size: 2 }))), [
    'spec.size: Invalid value: may only grow',
  ]);
  t.deepEqual(textsOf(kind!.validate(aWidget({}))), [
    'spec.size: Required value',
    '<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation',
  ]);
});

test('printer columns, selectable fields and scale fields are read by JSONPath', (t) => {
  const [kind] = customKinds(
    aDefinition(
      { type: 'object', properties: { color: text } },
      {
        additionalPrinterColumns: [
          { name: 'Color', type: 'string', jsonPath: '.spec.color' },
          { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status', priority: 1 },
          { name: 'Since', type: 'date', jsonPath: '.metadata.creationTimestamp' },
        ],
        selectableFields: [{ jsonPath: '.spec.color' }],
        subresources: { scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' } },
      },
    ),
  );
  const object = aWidget({ color: 'red', size: -1 }, { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  const nowMs = Date.parse('2026-01-02T03:05:05Z');
  t.deepEqual(
    kind!.columns.map(({ name }) => name),
    ['Name', 'Color', 'Ready', 'Since'],
  );
  t.deepEqual(kind!.cells(object, nowMs), ['w', 'red', 'True', '60s']);
  t.deepEqual(kind!.cells(aWidget(), nowMs), ['w', null, null, '60s']);
  t.is(kind!.selectableFields['spec.color']!(object), 'red');
  t.is(kind!.selectableFields['spec.color']!(aWidget()), '');
  t.deepEqual(textsOf(kind!.validate(object)), ['.spec.size: Invalid value: -1: should be a non-negative integer']);
});

test('a finalizer without a domain-qualified name is accepted, with a warning if it is new', (t) => {
  const [kind] = customKinds(withStatus);
  const object = aWidget();
  object.metadata.finalizers = ['resources-finalizer.argocd.argoproj.io', 'foregroundDeletion'];
  t.deepEqual(kind!.validate(object), []);
  t.deepEqual(kind!.warningsOf!(object), [
    'metadata.finalizers: "resources-finalizer.argocd.argoproj.io": prefer a domain-qualified finalizer name including a path (/) to avoid accidental conflicts with other finalizer writers',
  ]);
  t.deepEqual(kind!.warningsOf!(object, object), []);
});

test('the server-side apply schema follows the list types and embedded resources of the CRD', (t) => {
  const list: JsonSchema = {
    type: 'array',
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['port', 'protocol'],
    items: { type: 'object', properties: { port: { type: 'integer' }, protocol: { ...text, default: 'TCP' } } },
  };
  const resource: JsonSchema = { type: 'object', 'x-kubernetes-embedded-resource': true, properties: {} };
  const [kind] = customKinds(
    aDefinition({ type: 'object', properties: { list, plain: { type: 'array', items: text }, within: resource } }),
  );
  const { values } = kind!.custom!;
  const spec = values.fieldOf('spec')!;
  const ports = spec.fieldOf('list')!;
  t.deepEqual([spec.ownership, ports.ownership, spec.fieldOf('plain')?.ownership], ['granular', 'map', 'atomic']);
  t.deepEqual(ports.keys, [{ name: 'port' }, { name: 'protocol', default: 'TCP' }]);
  t.is(ports.items?.fieldOf('port')?.ownership, 'atomic');
  t.is(spec.fieldOf('unknown'), undefined);
  for (const object of [values, spec.fieldOf('within')!]) {
    const metadata = object.fieldOf('metadata')!;
    t.deepEqual([object.fieldOf('kind')?.json, metadata.fieldOf('finalizers')?.ownership], ['string', 'set']);
    t.true(metadata.fieldOf('labels')?.isMap);
    t.is(metadata.fieldOf('unknown'), undefined);
  }
});

test('__proto__, constructor and toString are ordinary field names', (t) => {
  const properties = JSON.parse('{"__proto__":{"type":"string","default":"x"},"constructor":{"type":"integer"}}');
  const [kind] = customKinds(aDefinition({ type: 'object', properties }));
  const { object, unknown } = kind!.custom!.prune(aWidget(JSON.parse('{"constructor":1,"toString":2}')));
  t.deepEqual(unknown, ['spec.toString']);
  kind!.applyDefaults(object);
  t.is(JSON.stringify(object['spec']), '{"constructor":1,"__proto__":"x"}');
  t.deepEqual(kind!.validate(object), []);
});

test('integers beyond double precision are preserved and validate as integers', (t) => {
  const [kind] = customKinds(aDefinition({ type: 'object', properties: { id: { type: 'integer', format: 'int64' } } }));
  const object = kind!.custom!.prune(aWidget({ id: new ExactNumber('9007199254740993') })).object;
  kind!.applyDefaults(object);
  t.deepEqual(kind!.validate(object), []);
  t.is(JSON.stringify(object['spec']), '{"id":9007199254740993}');
});

test('an object of another kind is rejected with only a kind error', (t) => {
  const [kind] = customKinds(aDefinition({ type: 'object', required: ['color'] }));
  const other = { ...aWidget(), kind: 'Other' };
  const wrong = ['kind: Invalid value: "Other": must be Widget'];
  t.deepEqual(textsOf(kind!.validate(other)), wrong);
  t.deepEqual(textsOf(kind!.targetRules!['']!.validate(other, aWidget())), wrong);
  t.deepEqual(textsOf(kind!.validateStatusUpdate!(other, aWidget())), wrong);
});
