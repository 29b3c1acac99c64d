import type { FieldError } from '../../errors.js';
import type { JsonSchema } from '../types/json-schema.js';
import { type RulesNode, rulesNodeOf } from './rules-node.js';
import { type ValueAtPath, runRules, type Walk } from './run-rules.js';

/** Kubernetes' cost budget for all rules of one object: about one second. */
const OBJECT_COST_MAX = 10_000_000;

export interface Violations {
  readonly errors: readonly FieldError[];
  /** Violations in values that the update did not change (ratcheting). They are reported as warnings only. */
  readonly warnings: readonly FieldError[];
}

export interface RulesValidator {
  /**
   * `old` is the stored object, or undefined for a create. The object must already be valid against the schema.
   * Evaluation stops shortly after `budget` cost units.
   */
  validate(object: unknown, old?: unknown, budget?: number): Violations;
}

/**
 * Compiles all x-kubernetes-validations rules of a schema into a validator; undefined if there are none. Call it once
 * per CRD version, after `checkRules` has passed. A rule that still fails to compile rejects every object.
 */
export function compileRules(schema: JsonSchema): RulesValidator | undefined {
  const root = rulesNodeOf(schema);
  return (
    root && {
      validate(object, old, budget = OBJECT_COST_MAX) {
        const walk: Walk = { errors: [], warnings: [], budget };
        validateNode(root, walk, { value: object, old, path: '' });
        return walk;
      },
    }
  );
}

/** Recursion is bounded by the depth of the schema, not of the object. */
function validateNode(node: RulesNode, walk: Walk, target: ValueAtPath): void {
  const { value, old, path } = target;
  if (value === null || value === undefined) return;
  if (node.rules.length > 0) runRules(node, walk, target);
  for (const part of node.allOf) if (walk.budget >= 0) validateNode(part, walk, target);
  const above = old === undefined || old === null ? target.above : target;
  if (Array.isArray(value)) {
    if (!node.items) return;
    const find = node.findItem(old);
    for (let i = 0; i < value.length && walk.budget >= 0; i++) {
      validateNode(node.items, walk, { value: value[i], old: find(value[i]), path: `${path}[${i}]`, above });
    }
  } else if (typeof value === 'object') validateFields(node, walk, target, above);
}

type Raw = Readonly<Record<string, unknown>>;

function validateFields(
  node: RulesNode,
  walk: Walk,
  { value, old, path }: ValueAtPath,
  above: ValueAtPath | undefined,
): void {
  const before = typeof old === 'object' && old !== null && !Array.isArray(old) ? (old as Raw) : {};
  for (const name of Object.keys(value as Raw)) {
    if (walk.budget < 0) return;
    const child = {
      value: (value as Raw)[name],
      old: Object.hasOwn(before, name) ? before[name] : undefined,
      above,
    };
    if (node.values) validateNode(node.values, walk, { ...child, path: `${path}[${name}]` });
    const field = node.fields.get(name);
    if (field) validateNode(field, walk, { ...child, path: path ? `${path}.${name}` : name });
  }
}
