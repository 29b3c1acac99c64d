/** Gives one kind all labels and annotations that Troupe interprets. */
import type { JsonObject } from '../../../schemas/patch/json-value.js';
import type { ApiSession } from './api-session.js';
import { hostileTexts } from './hostile-values.js';
import { sampleOf } from './samples.js';
import { dryRunCall, writeCalls } from './surroundings.js';
import type { Input } from './sweep.js';
import type { Field } from './writable-fields.js';

/** Short enough that all keys fit into one object. */
const ANNOTATIONS = { ...hostileTexts(600), 'a large number': '999999999', null: 'null', 'a list of null': '[null]' };
const LABELS = { 'an inherited property': 'constructor', 'long digits': '9'.repeat(63), 'no text': '', true: 'true' };
/** Four of these fill an object's annotations. */
export const LONG_KEYS_MAX = 4;

/** Returns one input for each value, with as many of the keys as the server accepts together. */
export async function metadataInputs(
  team: ApiSession,
  root: Field,
  keys: readonly string[],
  place: 'labels' | 'annotations',
  values: Readonly<Record<string, string>> = place === 'labels' ? LABELS : ANNOTATIONS,
): Promise<Input[]> {
  const split = async (some: readonly string[], title: string): Promise<Input[]> => {
    const metadata = { [place]: Object.fromEntries(some.map((key) => [key, values[title]])) };
    const object = { ...(sampleOf(root) as JsonObject), metadata };
    const calls = (name: string) => writeCalls(root.target, object, name);
    const input = { title: `${root.path} ${place} ${some[0]} and ${some.length - 1} more: ${title}`, calls };
    const { status, body } = await team.send(dryRunCall(root.target, object));
    if (status < 300 || some.length === 1) return [input];
    const unnamed = some.filter((key) => !body.includes(key));
    if (unnamed.length < some.length) return [input, ...(unnamed.length > 0 ? await split(unnamed, title) : [])];
    const half = some.length >> 1;
    return [...(await split(some.slice(0, half), title)), ...(await split(some.slice(half), title))];
  };
  return (await Promise.all(Object.keys(values).map((title) => split(keys, title)))).flat();
}
