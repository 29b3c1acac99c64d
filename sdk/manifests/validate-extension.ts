/** Checks an extension's definition. Files are run without a type check, so this also finds misspelt settings. */
import { validateLabelSelector } from '../../schemas/meta/label-selector.js';
import { dns1035Label, dns1123Label } from '../../schemas/meta/names.js';
import { scoringLimits } from '../../schemas/scheduling/scoring-policy.js';
import type { Admission } from '../definitions/admission.js';
import { Node } from '../definitions/built-in-kinds.js';
import type { Selector, Source } from '../definitions/context.js';
import type { Extension } from '../definitions/extension.js';
import type { Kind } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import type { Resource } from '../definitions/resource.js';
import type { Scoring } from '../definitions/scoring.js';
import { ADDED_STATUS_FIELDS, crdManifest, propertiesOf } from './crd-manifest.js';
import { rejectUnknownFields, validSecondsOf } from './field-checks.js';
import { groupOf, isResource, isSameKind } from './names.js';
import { EXEMPT_NAMESPACES, operationsOf } from './webhook-manifests.js';

/** Leaves room for the prefixes and suffixes of the names and labels that are derived from it. */
const NAME_LENGTH_MAX = 40;
/** A table is renewed three times in its lifetime, and not more often than every few seconds. */
const VALID_SECONDS_MIN = 15;

const FIELDS = {
  operator: ['kind', 'owns', 'writes', 'deletes', 'namespaces', 'reconcile', 'finalize'],
  admission: ['kind', 'failurePolicy', 'operations', 'namespaces', 'selector', 'mutate', 'validate'],
  scoring: ['weight', 'pods', 'validFor', 'score'],
};
const OPTIONAL_FUNCTIONS = ['external', 'finalize', 'mutate', 'validate'];
const RESOURCE_FIELDS = ['spec', 'status', 'description', 'shortNames', 'columns', 'plural', 'namespaced'];

function ensure(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(message);
}

export function validateName(name: unknown): void {
  ensure(
    typeof name === 'string' && name.length <= NAME_LENGTH_MAX && dns1035Label(name).length === 0,
    `the name ${JSON.stringify(name)} is invalid: use at most ${NAME_LENGTH_MAX} lower-case letters, digits and hyphens, starting with a letter and not ending with a hyphen`,
  );
  ensure(
    name !== 'default',
    'the name "default" is reserved, because every namespace has a service account of that name',
  );
}

function validateKinds(kinds: readonly (Kind | undefined)[], field: string): void {
  const isKind = (kind: Kind | undefined) =>
    /^([a-z0-9.-]+\/)?[a-z0-9]+$/.test(kind?.apiVersion ?? '') && dns1123Label(kind?.plural ?? '').length === 0;
  ensure(Array.isArray(kinds) && kinds.every(isKind), `${field} must be kinds, such as Deployment from troupe/sdk`);
}

function validateSelector(selector: Selector | undefined, field: string): void {
  if (selector === undefined) return;
  rejectUnknownFields(selector, ['matchLabels', 'matchExpressions'], field);
  const [error] = validateLabelSelector(selector, field);
  ensure(!error, `${error?.field}: ${error?.message}`);
}

function validateNamespaces(namespaces: readonly string[] | undefined, kind: Kind, field: string): void {
  if (namespaces === undefined) return;
  ensure(kind.namespaced, `${field} cannot be set, because ${kind.kind} is cluster-scoped`);
  const areNames = Array.isArray(namespaces) && namespaces.every((name) => dns1123Label(String(name)).length === 0);
  ensure(areNames && namespaces.length > 0, `${field} must name at least one namespace, and only valid names`);
}

function validateRead(read: Kind | Source | undefined): void {
  if (typeof read?.kind !== 'object') return validateKinds([read as Kind], 'reads');
  const { kind, namespace, selector } = read as Source;
  rejectUnknownFields(read, ['kind', 'namespace', 'selector'], 'reads');
  validateKinds([kind], 'reads');
  validateNamespaces(namespace === undefined ? undefined : [namespace], kind, 'reads.namespace');
  validateSelector(selector, 'reads.selector');
}

function validateResource(resource: Resource): void {
  const { spec, status } = resource.definition;
  rejectUnknownFields(resource.definition, RESOURCE_FIELDS, `the resource ${resource.kind}`);
  for (const schema of [spec, status ?? spec])
    ensure(schema?.openApi?.['type'] === 'object', `the spec and status of ${resource.kind} must be s.object({ … })`);
  const taken = ADDED_STATUS_FIELDS.find((field) => field in propertiesOf(status?.openApi));
  ensure(!taken, `the SDK manages status.${taken}: remove it from the schema of ${resource.kind}`);
  crdManifest(resource);
}

function validateOperator(operator: Operator): void {
  const { kind, owns = [], writes = [] } = operator;
  ensure(typeof operator.reconcile === 'function', 'an operator needs the function reconcile');
  ensure(typeof (operator.deletes ?? false) === 'boolean', 'deletes must be true or false');
  validateKinds(owns, 'owns');
  validateKinds(writes, 'writes');
  const unownable = kind.namespaced && owns.find(({ namespaced }) => !namespaced);
  if (unownable)
    throw new Error(`a namespaced ${kind.kind} cannot own a cluster-scoped ${unownable.kind}: use writes and finalize`);
  if (isResource(kind)) validateResource(kind);
}

function validateAdmission(rule: Admission): void {
  const operations = operationsOf(rule);
  ensure(
    [typeof rule.mutate, typeof rule.validate].includes('function'),
    'an admission rule needs the function mutate or validate',
  );
  ensure(['Fail', 'Ignore'].includes(rule.failurePolicy), "failurePolicy must be 'Fail' or 'Ignore'");
  const areKnown = Array.isArray(operations) && operations.every((one) => /^(CREATE|UPDATE|DELETE)$/.test(one));
  ensure(areKnown && operations.length > 0, 'operations must list CREATE, UPDATE or DELETE');
  const onlyDeletes = operations.every((one) => one === 'DELETE');
  ensure(!(rule.mutate && onlyDeletes), 'mutate never runs for DELETE: use validate, or add CREATE or UPDATE');
  const exempt = rule.namespaces?.find((name) => EXEMPT_NAMESPACES.includes(name));
  ensure(!exempt, `an admission rule cannot apply in the namespace ${exempt}`);
  validateSelector(rule.selector, 'selector');
  ensure(
    groupOf(rule.kind) !== 'admissionregistration.k8s.io',
    `the API server calls no webhook for a ${rule.kind.kind}`,
  );
  const blocksNodes = isSameKind(rule.kind, Node) && rule.failurePolicy === 'Fail' && !rule.selector;
  ensure(
    !blocksNodes || onlyDeletes,
    "while this rule is down, no node could join or become ready to run it: use failurePolicy 'Ignore', or a selector",
  );
}

function validateScoring(policy: Scoring): void {
  const [{ weight = 1 }, { weightMax, validForSecondsMax }, seconds] = [policy, scoringLimits, validSecondsOf(policy)];
  ensure(typeof policy.score === 'function', 'a scoring policy needs the function score');
  ensure(
    Number.isInteger(weight) && weight >= 1 && weight <= weightMax,
    `weight must be an integer from 1 to ${weightMax}`,
  );
  ensure(
    seconds >= VALID_SECONDS_MIN && seconds <= validForSecondsMax,
    'validFor must be between 15 seconds and 1 day',
  );
  validateSelector(policy.pods, 'pods');
}

/** Throws a one-line Error for the first problem. */
export function validateExtension(value: unknown): Extension {
  const extension = value as Extension | undefined;
  ensure(
    extension && Object.hasOwn(FIELDS, extension.type),
    'the default export must be operator(…), admission(…) or scoring(…) from troupe/sdk',
  );
  const { type, reads = [] } = extension;
  rejectUnknownFields(extension, ['type', 'name', 'reads', 'external', 'test', ...FIELDS[type]], `${type}(…)`);
  validateName(extension.name);
  for (const [field, given] of Object.entries(extension))
    ensure(
      !OPTIONAL_FUNCTIONS.includes(field) || /^(function|undefined)$/.test(typeof given),
      `${field} must be a function`,
    );
  ensure(Array.isArray(reads), 'reads must be a list');
  for (const read of reads) validateRead(read);
  if (type === 'scoring') validateScoring(extension);
  else {
    validateKinds([extension.kind], `the first argument of ${type}(…)`);
    validateNamespaces(extension.namespaces, extension.kind, 'namespaces');
    if (type === 'operator') validateOperator(extension);
    else validateAdmission(extension);
  }
  return extension;
}
