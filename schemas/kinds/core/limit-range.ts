/** v1 LimitRange: the minimum and maximum resources that one object in a namespace may request. */
import type { ILimitRange, ILimitRangeItem } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { duplicate, forbidden, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, qualifiedName } from '../../meta/names.js';
import { defineKind, PLAIN_COLUMNS, plainCells } from '../define-kind.js';
import type { Input, InputObject } from '../input.js';
import { checkAmounts, type LimitList } from './limit-range-amounts.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { canonicalizeResources, type ResourceList } from '../pod/pod-resource-defaults.js';
import { checkContainerResourceName, checkResourceName } from '../resource-names.js';

type LimitRangeInput = InputObject<ILimitRange>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const LIMITS = SPEC.child('limits');
const TYPES: readonly string[] = ['Container', 'PersistentVolumeClaim', 'Pod'];
const LISTS = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;

/** Fills the list's missing entries from the other lists. Returns the same list if nothing is missing. */
function fillMissing(list: ResourceList | undefined, ...others: readonly (ResourceList | undefined)[]) {
  const all = Object.assign({}, ...others.toReversed(), list) as ResourceList;
  return Object.keys(all).length === Object.keys(list ?? {}).length ? list : all;
}

/** The default limit falls back to `max`. The default request falls back to the default limit, then to `min`. */
function defaultContainerLimit(item: Input<ILimitRangeItem>): void {
  const limits = fillMissing(item.default, item.max);
  if (limits !== item.default) item.default = limits;
  const requests = fillMissing(item.defaultRequest, limits, item.min);
  if (requests !== item.defaultRequest) item.defaultRequest = requests;
}

function applyDefaults(object: LimitRangeInput): void {
  for (const item of object.spec?.limits ?? []) {
    if (item.type === 'Container') defaultContainerLimit(item);
    for (const list of LISTS) if (item[list]) canonicalizeResources({ limits: item[list] });
  }
}

function checkType(errors: Errors, path: Path, type: string): void {
  const messages = qualifiedName(type);
  if (messages.length > 0) pushInvalid(errors, path, type, messages);
  else if (!type.includes('/') && !TYPES.includes(type)) {
    errors.push(invalid(path, type, 'must be a standard limit type or fully qualified'));
  }
}

function checkNames(errors: Errors, path: Path, item: Input<ILimitRangeItem>, list: LimitList): void {
  const check = item.type === 'Pod' || item.type === 'Container' ? checkContainerResourceName : checkResourceName;
  for (const name in item[list]) check(errors, path.child(list).key(name), name);
}

function checkLimit(errors: Errors, path: Path, item: Input<ILimitRangeItem>): void {
  const { type, min, max } = item;
  checkNames(errors, path, item, 'max');
  checkNames(errors, path, item, 'min');
  for (const list of ['default', 'defaultRequest'] as const) {
    if (type !== 'Pod') checkNames(errors, path, item, list);
    else if (Object.keys(item[list] ?? {}).length > 0) {
      errors.push(forbidden(path.child(list), "may not be specified when `type` is 'Pod'"));
    }
  }
  if (type === 'PersistentVolumeClaim' && min?.storage === undefined && max?.storage === undefined) {
    const reason = 'either minimum or maximum storage value is required, but neither was provided';
    errors.push(required(path.child('limits'), reason));
  }
  checkNames(errors, path, item, 'maxLimitRequestRatio');
  checkAmounts(errors, path, item);
}

function validate({ metadata, spec }: LimitRangeInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const types = new Set<string>();
  spec?.limits?.forEach((item, i) => {
    const path = LIMITS.index(i);
    const { type = '' } = item;
    checkType(errors, path.child('type'), type);
    if (types.has(type)) errors.push(duplicate(path.child('type'), type));
    types.add(type);
    checkLimit(errors, path, item);
  });
  return errors;
}

export const limitRange = defineKind<LimitRangeInput>({
  group: '',
  version: 'v1',
  kind: 'LimitRange',
  plural: 'limitranges',
  shortNames: ['limits'],
  schema: 'io.k8s.api.core.v1.LimitRange',
  createOnUpdate: true,
  applyDefaults,
  validate,
  columns: PLAIN_COLUMNS,
  cells: plainCells,
});
