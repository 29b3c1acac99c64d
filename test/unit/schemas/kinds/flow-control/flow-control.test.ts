import test from 'ava';
import { flowControlObjects } from '../../../../../schemas/kinds/flow-control/flow-control-objects.js';
import { flowSchema } from '../../../../../schemas/kinds/flow-control/flow-schema.js';
import { priorityLevelConfiguration as level } from '../../../../../schemas/kinds/flow-control/priority-level-configuration.js';
import type { FieldError } from '../../../../../schemas/errors.js';

const texts = (errors: readonly FieldError[] = []) => errors.map(({ field, message }) => `${field}: ${message}`);
const named = (name: string): any => structuredClone(flowControlObjects.find(({ metadata }) => metadata.name === name));

test('there are 8 built-in priority levels and 11 FlowSchemas, and defaulting does not change them', (t) => {
  const kinds = Map.groupBy(flowControlObjects, ({ kind }) => kind);
  t.deepEqual(
    [...kinds].map(([kind, { length }]) => [kind, length]),
    [
      ['PriorityLevelConfiguration', 8],
      ['FlowSchema', 11],
    ],
  );
  for (const object of flowControlObjects) {
    const copy: any = structuredClone(object);
    (object.kind === 'FlowSchema' ? flowSchema : level).applyDefaults(copy);
    t.deepEqual(copy, object);
  }
});

test('mandatory priority levels have a fixed spec, except for lendablePercent of the exempt level', (t) => {
  const schemaObject = named('exempt');
  t.is(schemaObject.kind, 'PriorityLevelConfiguration');
  schemaObject.spec.exempt.lendablePercent = 50;
  t.deepEqual(texts(level.validate(schemaObject)), []);
  const catchAll = named('catch-all');
  catchAll.spec.limited.nominalConcurrencyShares = 6;
  t.regex(
    texts(level.validate(catchAll))[0]!,
    /^spec: Invalid value: .*: spec of 'catch-all' must equal the fixed value$/,
  );
});

test('queues and handSize must fit in the 60 bits available for shuffle sharding', (t) => {
  const queuing = { queues: 128, handSize: 9 };
  const object: any = {
    metadata: { name: 'x' },
    spec: { type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing } } },
  };
  level.applyDefaults(object);
  t.deepEqual(texts(level.validate(object)), [
    'spec.limited.limitResponse.queuing.handSize: Invalid value: 9: required entropy bits of deckSize 128 and handSize 9 should not be greater than 60',
  ]);
  t.deepEqual(level.cells(object, 0).slice(1, 6), ['Limited', 30, 128, 9, 50]);
});

test('a FlowSchema with invalid subjects or rules is rejected with the Kubernetes errors', (t) => {
  const rules = [
    {
      subjects: [{ kind: 'User', group: { name: 'g' } }],
      nonResourceRules: [{ verbs: ['get', '*'], nonResourceURLs: ['/a*'] }],
    },
    {},
  ];
  const object: any = { metadata: { name: 'x' }, spec: { matchingPrecedence: 1, rules } };
  t.deepEqual(texts(flowSchema.validate(object)), [
    "spec.matchingPrecedence: Invalid value: 1: only the schema named 'exempt' may have matchingPrecedence 1",
    'spec.priorityLevelConfiguration.name: Required value: must reference a priority level',
    "spec.rules[0].subjects[0].user: Required value: user is required when subject kind is 'User'",
    "spec.rules[0].subjects[0].group: Forbidden: group is forbidden when subject kind is not 'Group'",
    'spec.rules[0].nonResourceRules[0].verbs: Invalid value: ["get","*"]: if \'*\' is present, must not specify other verbs',
    'spec.rules[0].nonResourceRules[0].nonResourceURLs[0]: Invalid value: "/a*": wildcard can only do suffix matching',
    'spec.rules[1].subjects: Required value: subjects must contain at least one value',
    'spec.rules[1]: Required value: at least one of resourceRules and nonResourceRules has to be non-empty',
  ]);
});
