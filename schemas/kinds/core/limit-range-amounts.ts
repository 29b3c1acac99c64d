/** Validates that the amounts in one LimitRange item are consistent. */
import type { ILimitRangeItem } from '../../api/core-v1.js';
import { invalid } from '../../meta/field-errors.js';
import { canonicalQuantity, compareQuantities, milliOf } from '../../meta/quantity.js';
import type { Input } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { isOvercommittable } from '../resource-names.js';

export type LimitList = Exclude<keyof ILimitRangeItem, 'type'>;

interface Amount {
  /** The name in Kubernetes' messages. */
  readonly called: string;
  readonly list: LimitList;
}

const MIN: Amount = { called: 'min value', list: 'min' };
const MAX: Amount = { called: 'max value', list: 'max' };
const LIMIT: Amount = { called: 'default value', list: 'default' };
const REQUEST: Amount = { called: 'default request value', list: 'defaultRequest' };

/** `less` must not exceed `more`. The error is reported on list `at`, with the value from list `shown`. */
const ORDERED: readonly { less: Amount; more: Amount; at: string; shown: LimitList }[] = [
  { less: MIN, more: MAX, at: 'min', shown: 'min' },
  { less: MIN, more: REQUEST, at: 'defaultRequest', shown: 'defaultRequest' },
  { less: REQUEST, more: MAX, at: 'defaultRequest', shown: 'defaultRequest' },
  {
    less: REQUEST,
    more: { called: 'default limit value', list: 'default' },
    at: 'defaultRequest',
    shown: 'defaultRequest',
  },
  { less: MIN, more: LIMIT, at: 'default', shown: 'min' },
  { less: LIMIT, more: MAX, at: 'default', shown: 'max' },
];

function checkOrder(errors: Errors, path: Path, item: Input<ILimitRangeItem>, name: string): void {
  for (const { less, more, at, shown } of ORDERED) {
    const [low, high] = [item[less.list]?.[name], item[more.list]?.[name]];
    if (low === undefined || high === undefined || compareQuantities(low, high) <= 0) continue;
    const [lowText, highText] = [canonicalQuantity(low), canonicalQuantity(high)];
    const reason = `${less.called} ${lowText} is greater than ${more.called} ${highText}`;
    errors.push(invalid(path.child(at).key(name), item[shown]?.[name], reason));
  }
}

/** Validates the maximum ratio of a container's limit to its request. */
function checkRatio(errors: Errors, path: Path, item: Input<ILimitRangeItem>, name: string): void {
  const ratio = item.maxLimitRequestRatio?.[name];
  if (ratio === undefined) return;
  const at = path.child('maxLimitRequestRatio').key(name);
  const text = canonicalQuantity(ratio);
  if (milliOf(ratio) < 1000) errors.push(invalid(at, ratio, `ratio ${text} is less than 1`));
  const [min, max] = [item.min?.[name], item.max?.[name]];
  if (min === undefined || max === undefined) return;
  const maximum = milliOf(max) / milliOf(min);
  if (!(milliOf(ratio) / 1000 > maximum)) return; // Negated so that NaN, from 0/0, passes.
  errors.push(invalid(at, ratio, `ratio ${text} is greater than max/min = ${maximum.toFixed(6)}`));
}

/** Huge pages and extended resources cannot be overcommitted, so their default request and limit must be equal. */
function checkSame(errors: Errors, path: Path, item: Input<ILimitRangeItem>, name: string): void {
  const [limit, request] = [item.default?.[name], item.defaultRequest?.[name]];
  if (isOvercommittable(name) || limit === undefined || request === undefined) return;
  if (compareQuantities(limit, request) === 0) return;
  const [limitText, requestText] = [canonicalQuantity(limit), canonicalQuantity(request)];
  const reason = `default value ${limitText} must equal to defaultRequest value ${requestText} in ${name}`;
  errors.push(invalid(path.child('defaultRequest').key(name), request, reason));
}

/** `path` is that of the item. */
export function checkAmounts(errors: Errors, path: Path, given: Input<ILimitRangeItem>): void {
  // Defaults on a Pod item are rejected elsewhere, regardless of their values.
  const item = given.type === 'Pod' ? { ...given, default: undefined, defaultRequest: undefined } : given;
  const lists = [item.max, item.min, item.default, item.defaultRequest, item.maxLimitRequestRatio];
  for (const name of new Set(lists.flatMap((list) => Object.keys(list ?? {})))) {
    checkOrder(errors, path, item, name);
    checkRatio(errors, path, item, name);
    checkSame(errors, path, item, name);
  }
}
