import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, required } from '../../meta/field-errors.js';
import { plus, SIZE_MAX, times } from '../cost/size.js';
import { type Declared, declare } from '../types/declared.js';
import { escapeName } from '../types/escape.js';
import { type JsonSchema, type ValidationRule, valuesSchema } from '../types/json-schema.js';
import { type CompiledRule, compileRule } from './compiled-rule.js';
import { fieldPathOf } from './field-path.js';

/** Kubernetes' limits on the estimated cost of one expression and of a whole CRD schema. */
const EXPRESSION_COST_MAX = 10_000_000;
const SCHEMA_COST_MAX = 100_000_000;
const REQUEST_BYTES = 3 * 1024 * 1024;
const EXPENSIVE_SHOWN = 4;

const RULES = 'x-kubernetes-validations';
const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];

/**
 * Validates the x-kubernetes-validations rules of a CRD schema: their form, compilation and estimated cost. `path` is
 * the schema's field path (`spec.versions[0].schema.openAPIV3Schema`). The schema must be structural and otherwise
 * valid.
 */
export function checkRules(schema: JsonSchema, path: string): FieldError[] {
  const check = new Check();
  try {
    check.node({ schema, path, declared: declare(schema, true, 'selfType'), count: 1, isResource: true });
  } catch (error) {
    // The stack overflowed on a very deep schema.
    if (error instanceof RangeError) return [invalid(path, '', 'exceeded max depth')];
    throw error;
  }
  return [...check.formErrors, ...check.errors, ...check.totalErrors(path)];
}

/** Kubernetes prints the whole rule, with Go's field names. */
function badRule(path: string, rule: ValidationRule, detail: string): FieldError {
  const { message = '', messageExpression = '', reason = null, fieldPath = '', optionalOldSelf = null } = rule;
  const shown = JSON.stringify({
    Rule: rule.rule,
    Message: message,
    MessageExpression: messageExpression,
    Reason: reason,
    FieldPath: fieldPath,
    OptionalOldSelf: optionalOldSelf,
  }).replace(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
  return { reason: 'FieldValueInvalid', field: path, message: `Invalid value: ${shown}: ${detail}` };
}

interface SchemaNode {
  readonly schema: JsonSchema;
  readonly path: string;
  readonly declared: Declared | undefined;
  /** How often the node can occur in one object, if maxItems and maxProperties bound that. */
  readonly count: number | undefined;
  readonly isResource: boolean;
  /** The path of the enclosing list whose items cannot be correlated between the old and the new object. */
  readonly withoutOld?: string;
}

class Check {
  readonly formErrors: FieldError[] = [];
  readonly errors: FieldError[] = [];
  private readonly expensive: { readonly path: string; readonly cost: number }[] = [];
  private total = 0;

  node(node: SchemaNode): void {
    const before = this.formErrors.length;
    for (const child of childrenOf(node)) this.node(child);
    const rules = node.schema[RULES] ?? [];
    for (const [i, rule] of rules.entries())
      this.formErrors.push(...formErrors(rule, node.schema, `${node.path}.${RULES}[${i}]`));
    // Malformed rules would only cause follow-up errors.
    if (rules.length === 0 || this.formErrors.length > before) return;
    const declared = node.declared ?? declare(node.schema, node.isResource, 'selfType');
    if (!declared) {
      const reason =
        'internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations';
      this.errors.push({
        reason: 'InternalError',
        field: `${node.path}.${RULES}`,
        message: `Internal error: ${reason}`,
      });
      return;
    }
    for (const [i, rule] of rules.entries())
      this.rule(compileRule(rule, declared, node.schema), { ...node, declared }, i);
  }

  private rule(compiled: CompiledRule, node: SchemaNode & { declared: Declared }, index: number): void {
    const path = `${node.path}.${RULES}[${index}]`;
    const { rule, expression, messageExpression } = compiled;
    const count = node.count ?? Math.floor(REQUEST_BYTES / (node.declared.bytesMin + 1));
    this.cost('estimated rule cost', `${path}.rule`, times(expression?.costMax ?? 0, count));
    if (compiled.error !== undefined) this.errors.push(badRule(`${path}.rule`, rule, compiled.error));
    if (compiled.messageError !== undefined) {
      this.errors.push(badRule(`${path}.messageExpression`, rule, compiled.messageError));
    } else if (messageExpression) {
      this.cost('estimated messageExpression cost', `${path}.messageExpression`, messageExpression.costMax);
    }
    if (compiled.usesOldSelf && node.withoutOld !== undefined) {
      const reason = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${node.withoutOld}`;
      this.errors.push(invalid(`${path}.rule`, rule.rule, reason));
    } else if (!compiled.usesOldSelf && rule.optionalOldSelf !== undefined) {
      const reason = 'may not be set if oldSelf is not used in rule';
      this.errors.push(invalid(`${path}.optionalOldSelf`, rule.optionalOldSelf, reason));
    }
  }

  private cost(what: string, path: string, cost: number): void {
    if (cost > EXPRESSION_COST_MAX) this.errors.push(forbidden(path, overBudget(what, cost, EXPRESSION_COST_MAX)));
    this.total = plus(this.total, cost);
    if (cost >= SCHEMA_COST_MAX / 100) this.expensive.push({ path, cost });
  }

  totalErrors(path: string): FieldError[] {
    if (this.total <= SCHEMA_COST_MAX) return [];
    const mostExpensive = this.expensive.sort((a, b) => b.cost - a.cost).slice(0, EXPENSIVE_SHOWN);
    const what = 'x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema';
    return [
      ...mostExpensive.map((rule) =>
        forbidden(
          rule.path,
          'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema',
        ),
      ),
      forbidden(path, overBudget(what, this.total, SCHEMA_COST_MAX)),
    ];
  }
}

function overBudget(what: string, cost: number, limit: number): string {
  const excess = cost / limit;
  const factor = excess > 100 ? 'more than 100x' : `${excess.toFixed(excess < 1.5 ? 6 : 1)}x`;
  return `${what} exceeds budget by factor of ${factor} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`;
}

/** `allOf` and similar keywords may have rules too, but Kubernetes compiles those only when it validates objects. */
function* childrenOf({ schema, path, declared, count, withoutOld }: SchemaNode): Generator<SchemaNode> {
  const counted = (limit: number | undefined) =>
    count === undefined || limit === undefined ? undefined : Math.min(times(count, Math.max(0, limit)), SIZE_MAX);
  const child = (
    part: JsonSchema,
    at: string,
    type: Declared | undefined,
    max: number | undefined,
    uncorrelated = withoutOld,
  ) => {
    const isResource = part['x-kubernetes-embedded-resource'] === true;
    return { schema: part, path: `${path}.${at}`, declared: type, count: max, isResource, withoutOld: uncorrelated };
  };
  const values = valuesSchema(schema);
  if (values) yield child(values, 'additionalProperties', declared?.element, counted(schema.maxProperties));
  for (const [name, part] of Object.entries(schema.properties ?? {})) {
    yield child(part, `properties[${name}]`, declared?.fields?.get(escapeName(name) ?? ''), count);
  }
  if (!schema.items) return;
  const isCorrelated = schema['x-kubernetes-list-type'] === 'map';
  yield child(schema.items, 'items', declared?.element, counted(schema.maxItems), isCorrelated ? withoutOld : path);
}

function formErrors(rule: ValidationRule, schema: JsonSchema, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const { message = '', messageExpression = '', reason, fieldPath = '' } = rule;
  const lines = /[\n\r]/;
  // The type requires `rule`, but nothing has checked that yet.
  if (!rule.rule?.trim()) errors.push(required(`${path}.rule`, 'rule is not specified'));
  else if (message !== '' && message.trim() === '') {
    errors.push(invalid(`${path}.message`, message, 'must be non-empty if specified'));
  } else if (lines.test(message.trim())) {
    errors.push(invalid(`${path}.message`, message, 'must not contain line breaks'));
  } else if (lines.test(rule.rule.trim()) && message === '') {
    errors.push(required(`${path}.message`, 'message must be specified if rule contains line breaks'));
  }
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(required(`${path}.messageExpression`, 'messageExpression must be non-empty if specified'));
  }
  if (reason !== undefined && !reasons.includes(reason)) errors.push(notSupported(`${path}.reason`, reason, reasons));
  if (fieldPath !== '' && fieldPath.trim() === '') {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be non-empty if specified'));
  }
  if (lines.test(fieldPath)) errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must not contain line breaks'));
  if (fieldPath !== '' && fieldPathOf(fieldPath, schema) === undefined) {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be a valid path'));
  }
  return errors;
}
