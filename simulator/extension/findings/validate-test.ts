/** Checks a definition's `test`, which the compiler has not seen if the file is JavaScript or was never compiled. */
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { ExtensionTest } from '../../../sdk/definitions/extension-tests.js';
import { SetupError } from './finding.js';

const ALLOWABLE: NonNullable<ExtensionTest<unknown>['allow']> = [
  'duplicate',
  'orphan',
  'stuck-finalizer',
  'stale-delete',
  'missed-change',
  'error',
  'nondeterminism',
];

type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const listOf = (items: string, isValid: Rule[1]): Rule => [
  `a list of ${items}`,
  (value) => Array.isArray(value) && value.every(isValid),
];
const aFunction: Rule = ['a function', (value) => typeof value === 'function'];
const manifests = listOf(
  "objects such as ConfigMap.of('name', { data })",
  (value) =>
    isObject(value) && 'apiVersion' in value && 'kind' in value && 'metadata' in value && isObject(value.metadata),
);

const COMMON = {
  objects: manifests,
  fake: aFunction,
  check: aFunction,
  allow: listOf(ALLOWABLE.join(', '), (value) => ALLOWABLE.some((type) => type === value)),
};

const RULES: Readonly<Record<Extension['type'], Readonly<Record<string, Rule>>>> = {
  operator: { samples: listOf('objects such as { spec }', isObject), ...COMMON },
  admission: { accepts: manifests, rejects: manifests, ...COMMON },
  scoring: { nodes: listOf('labels for each node', isObject), ...COMMON },
};

/** Throws SetupError. */
export function validateTest({ type, test = {} }: Extension): void {
  if (!isObject(test)) throw new SetupError('test must be an object');
  const rules = new Map(Object.entries(RULES[type]));
  for (const [name, value] of Object.entries(test)) {
    const [expected, isValid] = rules.get(name) ?? [];
    if (!isValid) throw new SetupError(`test has the unknown field ${name}: use ${[...rules.keys()].join(', ')}`);
    if (value !== undefined && !isValid(value)) throw new SetupError(`test.${name} must be ${expected}`);
  }
}
