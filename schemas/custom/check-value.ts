/** Validates a value against a schema, with the same errors in the same order as Kubernetes' validator. */
import { OverBudget } from '../cel/values/failure.js';
import type { FieldError } from '../errors.js';
import { forbidden } from '../meta/field-errors.js';
import type { JsonObject } from '../patch/json-value.js';
import { checkJunctions } from './check-junctions.js';
import { BOOLEAN, kindOf, LIST, OBJECT, TEXT } from './json-kind.js';
import { checkNumber } from './number-checks.js';
import { isUnchanged, NONE, previousField, previousItems } from './ratcheting.js';
import { ValidationPath, ValidationReport } from './validation-report.js';
import type { SchemaNode } from './schema-node.js';
import { wrongTypeText } from './value-types.js';

/** `prefix` is the path of the field that holds the value, unless it is the whole object. */
export function validateValue(value: unknown, node: SchemaNode, prefix = ''): FieldError[] {
  const first = new ValidationReport(new ValidationPath(prefix), true);
  const errors = errorsOf(value, node, first, NONE);
  if (first.isValid || errors.length > 0) return errors;
  return errorsOf(value, node, new ValidationReport(new ValidationPath(prefix)), NONE);
}

/** Like `validateValue`, but omits errors in parts that are unchanged since `previous` (ratcheting). */
export function validateChange(value: unknown, previous: unknown, node: SchemaNode, prefix = ''): FieldError[] {
  const errors = validateValue(value, node, prefix);
  if (errors.length === 0) return errors; // The common case needs no comparison with `previous`.
  return errorsOf(value, node, new ValidationReport(new ValidationPath(prefix)), previous);
}

/** An exhausted budget ends the whole validation, so that `not` and `anyOf` cannot turn it into a success. */
function errorsOf(value: unknown, node: SchemaNode, report: ValidationReport, previous: unknown): FieldError[] {
  try {
    checkPart(value, node, report, previous);
    return report.errors;
  } catch (error) {
    if (!(error instanceof OverBudget)) throw error;
    return [forbidden(report.path.field, "matching the schema's patterns exceeds the cost budget; use shorter values")];
  }
}

/** `previous` is the old value of this part, or NONE if the part is new. */
function checkPart(value: unknown, node: SchemaNode, report: ValidationReport, previous: unknown): void {
  if (previous === NONE) return checkValue(value, node, report);
  if (isUnchanged(value, previous, node)) return;
  const own = new ValidationReport(report.path);
  checkValue(value, node, own, previous);
  if (!own.isValid) report.merge(own);
}

function checkValue(value: unknown, node: SchemaNode, report: ValidationReport, previous: unknown = NONE): void {
  const { checks } = node;
  if (value === null || value === undefined) {
    if (node.nullable || node.accepts === undefined) report.matches++;
    else report.wrongType(node.typeText, 'null');
    checks?.enum(null, report);
    return;
  }
  const kind = kindOf(value);
  checkType(kind, node, report);
  if (node.junctions)
    checkJunctions(node.junctions, report, (branchSchema, branch) => checkValue(value, branchSchema, branch));
  report.matches += 4; // Kubernetes counts junctions and enum as checked for every value.
  if (kind === TEXT) {
    report.matches++;
    checks?.text(value as string, report);
  } else if (kind === LIST) {
    report.matches += 2;
    checkItems(value as unknown[], node, report, previous);
    checks?.list(value as unknown[], report);
  } else if (kind !== BOOLEAN && kind !== OBJECT) {
    report.matches += 2;
    checkNumber(Number(value), node, checks?.keywords ?? {}, report);
  }
  checks?.enum(value, report);
  if (kind === OBJECT) checkFields(value as JsonObject, node, report, previous);
}

function checkType(kind: number, { accepts, typeText, format }: SchemaNode, report: ValidationReport): void {
  if (accepts === undefined) return;
  report.matches++;
  if (kind & accepts) report.matches++;
  else report.wrongType(...wrongTypeText(kind, typeText, format));
}

function checkItems(list: readonly unknown[], node: SchemaNode, report: ValidationReport, previous: unknown): void {
  const { items } = node;
  if (!items) return;
  const { steps } = report.path;
  const before = previousItems(previous, node);
  for (let at = 0; at < list.length; at++) {
    steps.push(at);
    checkPart(list[at], items, report, before(list[at]));
    steps.pop();
  }
}

function checkFields(object: JsonObject, node: SchemaNode, report: ValidationReport, previous: unknown): void {
  const { steps } = report.path;
  report.matches++;
  if (node.checks) node.checks.object(Object.keys(object).length, report);
  for (const name in object) {
    const child = node.schemaOf(name);
    if (child) {
      steps.push(name);
      checkPart(object[name], child, report, previousField(previous, name, steps.length));
      steps.pop();
    } else if (node.additional === false) report.forbidden(name);
  }
  for (const name of node.required ?? []) if (!Object.hasOwn(object, name)) report.missing(name);
}
