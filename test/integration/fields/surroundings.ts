/** Finds an otherwise valid object around each field. The server decides with dry runs which candidate is valid. */
import { isJsonObject, type JsonObject } from '../../../schemas/patch/json-value.js';
import type { ApiSession, Call } from './api-session.js';
import { COMPANIONS, objectSample, sampleOf } from './samples.js';
import type { Field, Target } from './writable-fields.js';

export interface Surrounding {
  readonly sample: unknown;
  /** Returns the whole object, with `value` in the field. */
  readonly around: (value: unknown) => JsonObject;
  /** Why the object is invalid with `sample` in the field. */
  readonly refusal?: string | undefined;
}

/** Returns the requests that write an object. A subresource first needs its own parent. */
export function writeCalls(target: Target, object: JsonObject, name: string): Call[] {
  const { type, collection, subresource, method, typeMeta } = target;
  const { metadata = {} } = object;
  const body = { ...typeMeta, ...object, metadata: isJsonObject(metadata) ? { name, ...metadata } : metadata };
  if (!subresource) return [{ method, path: collection, body }];
  return [
    { method: 'POST', path: collection, body: { ...objectSample(type), metadata: { name } } },
    { method, path: `${collection}/${name}/${subresource}`, body },
  ];
}

export function dryRunCall(target: Target, object: JsonObject): Call {
  const call = writeCalls(target, object, target.subresource ? 'x' : 'trial').at(-1)!;
  return { ...call, path: `${call.path}?dryRun=All` };
}

export class Surroundings {
  readonly #found = new Map<Field, Surrounding>();

  constructor(private readonly team: ApiSession) {}

  async of(field: Field): Promise<Surrounding> {
    if (!this.#found.has(field)) this.#found.set(field, await this.#find(field));
    return this.#found.get(field)!;
  }

  async #find(field: Field): Promise<Surrounding> {
    const { parent, target } = field;
    if (!parent) return this.#tried(target, { sample: sampleOf(field), around: (value) => value as JsonObject });
    const outer = await this.of(parent);
    if (field.step === 0)
      return { ...outer, sample: (outer.sample as unknown[])[0], around: (value) => outer.around([value]) };
    const siblings = outer.sample as JsonObject;
    const key = field.step === '*' ? (Object.keys(siblings)[0] ?? 'x') : field.step;
    const among = (others: JsonObject): Surrounding => ({
      sample: siblings[key] ?? sampleOf(field),
      around: (value) => outer.around({ ...others, [key]: value }),
    });
    if (key in siblings || outer.refusal) return { ...among(siblings), refusal: outer.refusal };
    const first = await this.#tried(target, among(siblings));
    for (const others of first.refusal ? otherSiblings(siblings, key, parent) : []) {
      const next = await this.#tried(target, among(others));
      if (!next.refusal) return next;
    }
    return first;
  }

  async #tried(target: Target, candidate: Surrounding): Promise<Surrounding> {
    const { status, body } = await this.team.send(dryRunCall(target, candidate.around(candidate.sample)));
    return status < 300 ? candidate : { ...candidate, refusal: JSON.parse(body.toString()).message };
  }
}

/** The field may exclude a sibling, have to be named by `type`, or need a companion. */
function otherSiblings(siblings: JsonObject, key: string, { schema: { properties = {} } }: Field): JsonObject[] {
  const listed = properties['type']?.enum?.find((name) => String(name).toLowerCase() === key.toLowerCase());
  const type = listed ?? key[0]!.toUpperCase() + key.slice(1);
  const additions = [{ type }, ...COMPANIONS].filter((one) => Object.keys(one).every((name) => name in properties));
  return [
    ...Object.keys(siblings).map((name) => ({ ...siblings, [name]: undefined })),
    ...additions.flatMap((added) => [{ ...siblings, ...added }, added]),
  ];
}
