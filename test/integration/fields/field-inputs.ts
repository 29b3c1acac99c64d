/** Generates the inputs for one field. */
import { sizeOf } from '../../../schemas/json/value-size.js';
import { api } from '../../../schemas/limits.js';
import type { JsonObject } from '../../../schemas/patch/json-value.js';
import type { Call } from './api-session.js';
import { BODY_BYTES, filled, hostileValues, LONGEST_TEXT, variant } from './hostile-values.js';
import { dryRunCall, type Surrounding, writeCalls } from './surroundings.js';
import type { Input } from './sweep.js';
import type { Field } from './writable-fields.js';

/** Leaves room for the rest of the object and for defaults. */
const SHARE_OF_LIMIT = 0.95;

export const smallInputs = ({ path, target, schema }: Field, { around }: Surrounding, isDryRun: boolean): Input[] =>
  Object.entries(hostileValues(schema)).map(([title, value]) => ({
    title: `${path}: ${title}`,
    calls: (name) => (isDryRun ? [dryRunCall(target, around(value))] : writeCalls(target, around(value), name)),
  }));

export const longestText = ({ path, target }: Field, { around }: Surrounding): Input => ({
  title: `${path}: the longest text`,
  calls: (name) => writeCalls(target, around(LONGEST_TEXT), name),
});

export const isCollection = ({ schema }: Field): boolean =>
  schema.type === 'array' || (schema.type === 'object' && !schema.properties);

/** Valid items become fewer until the server accepts them, and are then also patched. */
export function collectionInputs(field: Field, { sample, around }: Surrounding): Input[] {
  const { path, target, schema } = field;
  const isList = schema.type === 'array';
  const [first = {}] = Object.values(sample as JsonObject);
  const prefix = field.step === 'fieldsV1' ? 'f:' : field.step === 'limits' ? 'x.test/x' : 'x';
  const hasPod = JSON.stringify(around(sample)).includes('"containers"');
  const [valuesMax, itemsMax] = hasPod
    ? [api.podValuesMax, api.podLongItemsMax]
    : [api.objectValuesMax, api.longItemsMax];
  const inputOf = (title: string, itemAt: (index: number) => unknown, isPatched = false): Input => {
    const fitting = BODY_BYTES / (JSON.stringify(itemAt(99_999)).length + (isList ? 1 : 20));
    const objectOf = (count: number) =>
      around(
        isList
          ? filled(true, count, itemAt)
          : { ...(sample as JsonObject), ...(filled(false, count, itemAt, prefix) as JsonObject) },
      );
    const sized = (count: number): Input => ({
      title: `${path}: ${count} ${title}`,
      calls: (name) => writeCalls(target, objectOf(count), name),
      smaller: (response) => {
        const allowed = allowedCount(count, response);
        return allowed > 1 && allowed < count && isPatched ? sized(allowed) : undefined;
      },
      ...(isPatched && !target.subresource && { updates: (name) => updatesOf(field, objectOf(count - 1), name) }),
    });
    return sized(Math.floor(SHARE_OF_LIMIT * Math.min(fitting, itemsMax, valuesMax / sizeOf(itemAt(0)).values)));
  };
  const distinct = inputOf('distinct items', (index) => (isList ? variant(first, index) : first), true);
  const invalid = inputOf('invalid items', () =>
    typeof first === 'object' ? {} : typeof first === 'number' ? -1 : '!',
  );
  return isList ? [distinct, invalid, inputOf('equal items', () => first)] : [distinct, invalid];
}

/** Scales a count to the limit that a response names. */
function allowedCount(count: number, response: string): number {
  const [, size, max] = /(?:would have|Too many:) (\d+)\D+(\d+)/.exec(response) ?? [];
  if (size) return Math.floor((SHARE_OF_LIMIT * count * Number(max)) / Number(size));
  return /Too long|too large/.test(response) ? count >> 2 : count;
}

function updatesOf({ target }: Field, object: JsonObject, name: string): Record<string, Call> {
  const body = Buffer.from(JSON.stringify(writeCalls(target, object, name)[0]!.body));
  const patch = (type: string, query: string): Call => ({
    method: 'PATCH',
    path: `${target.collection}/${name}?${query}`,
    headers: { 'content-type': `application/${type}` },
    body,
  });
  return {
    'a strategic merge patch': patch('strategic-merge-patch+json', 'fieldManager=patcher'),
    'an apply': patch('apply-patch+yaml', 'fieldManager=applier&force=true'),
  };
}
