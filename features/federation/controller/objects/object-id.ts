/** Identifies an object of any type at the hub. An ID is also the object's key in the controller's queue. */
import { type ObjectKey, splitKey } from '../../../../schemas/meta/object.js';

export const idOf = (type: string, key: ObjectKey): string => `${type}|${key}`;

export interface ObjectAddress {
  readonly type: string;
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly name: string;
}

export function addressOf(id: string): ObjectAddress {
  const bar = id.indexOf('|');
  const key = id.slice(bar + 1);
  return { type: id.slice(0, bar), key, ...splitKey(key) };
}
