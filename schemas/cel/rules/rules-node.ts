import { type Adapter, adapterOf } from '../types/adapt.js';
import { type Declared, declare } from '../types/declared.js';
import { escapeName } from '../types/escape.js';
import { type JsonSchema, valuesSchema } from '../types/json-schema.js';
import { type CompiledRule, compileRule } from './compiled-rule.js';
import { itemFinder } from './map-list.js';

/** A schema node that has validation rules, or descendants with rules. */
export interface RulesNode {
  readonly type: string;
  readonly rules: readonly CompiledRule[];
  readonly adapt: Adapter;
  readonly fields: ReadonlyMap<string, RulesNode>;
  readonly values?: RulesNode;
  readonly items?: RulesNode;
  readonly allOf: readonly RulesNode[];
  /** Finds the item in the old list that corresponds to an item in the new one. */
  readonly findItem: ReturnType<typeof itemFinder>;
}

/** Returns undefined for a schema without rules. As in Kubernetes, rules that appear only in `allOf` do not count. */
export function rulesNodeOf(schema: JsonSchema): RulesNode | undefined {
  return hasRules(schema) ? nodeOf(schema, schema, declare(schema, true, 'selfType'), true) : undefined;
}

function hasRules(schema: JsonSchema): boolean {
  const parts = [schema.items, valuesSchema(schema), ...Object.values(schema.properties ?? {})];
  const own = schema['x-kubernetes-validations'] ?? [];
  return own.length > 0 || parts.some((part) => part !== undefined && hasRules(part));
}

/**
 * `rules` is either `schema` itself or one of its `allOf` branches, which has rules but no types. Rules on fields of
 * unknown type cannot run and are skipped.
 */
function nodeOf(
  rules: JsonSchema,
  schema: JsonSchema,
  declared: Declared | undefined,
  isResource: boolean,
): RulesNode | undefined {
  if (!declared) return undefined;
  const own = (rules['x-kubernetes-validations'] ?? []).filter(({ rule }) => rule.trim() !== '');
  const fields = new Map<string, RulesNode>();
  for (const [name, part] of Object.entries(rules.properties ?? {})) {
    const typed = schema.properties && Object.hasOwn(schema.properties, name) ? schema.properties[name] : undefined;
    const node = childOf(part, typed, declared.fields?.get(escapeName(name) ?? ''));
    if (node) fields.set(name, node);
  }
  const parts = {
    fields,
    values: childOf(valuesSchema(rules), valuesSchema(schema), declared.element),
    items: childOf(rules.items, schema.items, declared.element),
    allOf: (rules.allOf ?? []).flatMap((part) => nodeOf(part, schema, declared, isResource) ?? []),
  };
  if (own.length + fields.size + parts.allOf.length === 0 && !parts.values && !parts.items) return undefined;
  return {
    ...parts,
    type: schema.type ?? '',
    rules: own.map((rule) => compileRule(rule, declared, schema)),
    adapt: adapterOf(schema, isResource),
    findItem: itemFinder(schema),
  };
}

function childOf(rules?: JsonSchema, schema?: JsonSchema, declared?: Declared): RulesNode | undefined {
  if (!rules || !schema) return undefined;
  const isResource = schema['x-kubernetes-embedded-resource'] === true;
  return nodeOf(rules, schema, declared ?? declare(schema, isResource, 'selfType'), isResource);
}
