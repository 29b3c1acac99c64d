/** Validates the use of x-kubernetes-list-type, x-kubernetes-list-map-keys and x-kubernetes-map-type. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { forbidden, invalid, notSupported, required } from '../meta/field-errors.js';
import type { JsonSchema } from './definition.js';

const LIST_TYPE = 'x-kubernetes-list-type';
const MAP_KEYS = 'x-kubernetes-list-map-keys';
const MAP_TYPE = 'x-kubernetes-map-type';

export function checkListAndMapTypes(errors: Errors, schema: JsonSchema, path: Path): void {
  const { [LIST_TYPE]: listType, [MAP_TYPE]: mapType, [MAP_KEYS]: keys = [] } = schema;
  if (mapType !== undefined) {
    checkType(errors, schema, 'object', MAP_TYPE, path);
    const types = ['atomic', 'granular'];
    if (!types.includes(mapType)) errors.push(notSupported(path.child(MAP_TYPE), mapType, types));
  }
  if (listType !== undefined) {
    const isList = checkType(errors, schema, 'array', LIST_TYPE, path);
    if (isList && listType === 'set' && schema.items) checkSetItems(errors, schema.items, path.child('items'));
    const types = ['atomic', 'set', 'map'];
    if (!types.includes(listType)) errors.push(notSupported(path.child(LIST_TYPE), listType, types));
  }
  if (keys.length > 0 && listType !== 'map') {
    const reason = `must be map if ${MAP_KEYS} is non-empty`;
    const at = path.child(LIST_TYPE);
    errors.push(listType === undefined ? required(at, reason) : invalid(at, listType, reason));
  }
  if (listType === 'map') checkMapItems(errors, schema, path);
  if (listType === 'map' || listType === 'set') checkNullable(errors, schema, path);
}

function checkType(errors: Errors, { type = '' }: JsonSchema, wanted: string, keyword: string, path: Path): boolean {
  if (type === wanted) return true;
  const reason = `must be ${wanted} if ${keyword} is specified`;
  errors.push(type === '' ? required(path.child('type'), reason) : invalid(path.child('type'), type, reason));
  return false;
}

/** Set items are compared as a whole, so they must be atomic. */
function checkSetItems(errors: Errors, items: JsonSchema, path: Path): void {
  const reason = `must be atomic as item of a list with ${LIST_TYPE}=set`;
  const { [LIST_TYPE]: listType } = items;
  if (items.type === 'array' && listType !== undefined && listType !== 'atomic') {
    errors.push(invalid(path.child(LIST_TYPE), listType, reason));
  }
  if (items.type === 'object' && items[MAP_TYPE] !== 'atomic')
    errors.push(invalid(path.child(MAP_TYPE), listType, reason));
}

function checkMapItems(errors: Errors, { items, [MAP_KEYS]: keys = [] }: JsonSchema, path: Path): void {
  const keysPath = path.child(MAP_KEYS);
  if (keys.length === 0) errors.push(required(keysPath, `must not be empty if ${LIST_TYPE} is map`));
  const itemsPath = path.child('items');
  if (!items) {
    errors.push(required(itemsPath, `must have a schema if ${LIST_TYPE} is map`));
  } else if (Array.isArray(items)) {
    errors.push(invalid(itemsPath, items, `must only have a single schema if ${LIST_TYPE} is map`));
  } else if (items.type !== 'object') {
    const reason = `must be object if parent array's ${LIST_TYPE} is map`;
    errors.push(invalid(itemsPath.child('type'), items.type ?? '', reason));
  } else {
    checkKeys(errors, items, keys, path);
  }
}

function checkKeys(errors: Errors, { type, properties = {} }: JsonSchema, keys: readonly string[], path: Path): void {
  for (const [at, key] of keys.entries()) {
    const property = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (!property) {
      errors.push(invalid(path.child(MAP_KEYS), keys, 'entries must all be names of item properties'));
    } else if (property.type === 'array' || property.type === 'object') {
      const reason = `must be a scalar type if parent array's ${LIST_TYPE} is map`;
      errors.push(invalid(path.child('items').child('properties').key(key).child('type'), type, reason));
    }
    if (keys.indexOf(key) < at) errors.push(invalid(path.child(MAP_KEYS), keys, 'must not contain duplicate entries'));
  }
}

/** Items must not be null, and must always have all their keys. */
function checkNullable(errors: Errors, schema: JsonSchema, path: Path): void {
  const { items, [LIST_TYPE]: listType, [MAP_KEYS]: keys = [] } = schema;
  if (!items || Array.isArray(items)) return;
  const itemsPath = path.child('items');
  if (items.nullable) {
    errors.push(forbidden(itemsPath.child('nullable'), `cannot be nullable when ${LIST_TYPE} is ${listType}`));
  }
  for (const key of listType === 'map' ? keys : []) {
    const property = Object.hasOwn(items.properties ?? {}, key) ? items.properties![key]! : undefined;
    const at = itemsPath.child('properties').key(key);
    const what = `this property is in ${MAP_KEYS}, so it`;
    if (property && !items.required?.includes(key) && property.default === undefined) {
      errors.push(required(at.child('default'), `${what} must have a default or be a required property`));
    }
    if (property?.nullable) errors.push(forbidden(at.child('nullable'), `${what} cannot be nullable`));
  }
}
