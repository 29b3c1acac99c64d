import { type JsonSchema, valuesSchema } from '../types/json-schema.js';

const STEP = /\.([^.[\]]+)|\['((?:[^'\\]|\\.)*)'\]/sy;
const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

function unescapeText(text: string): string | undefined {
  const invalid = /\\[^abfnrtv'\\]/s.test(text);
  return invalid ? undefined : text.replace(/\\(.)/gs, (_, character: string) => escapes[character] ?? character);
}

/**
 * Converts a rule's fieldPath (`.spec.tiers['a-b']`) to the form used in errors. Returns undefined if the schema has no
 * such field. A path cannot index into lists.
 */
export function fieldPathOf(text: string, schema: JsonSchema): string | undefined {
  let path = '';
  let at: JsonSchema | undefined = schema;
  STEP.lastIndex = 0;
  while (STEP.lastIndex < text.length) {
    const match = STEP.exec(text);
    const name: string | undefined = match?.[1] ?? (match?.[2] === undefined ? undefined : unescapeText(match[2]));
    if (name === undefined || !at) return undefined;
    const isField: boolean = at.properties !== undefined;
    path += isField ? `${path && '.'}${name}` : `[${name}]`;
    at = isField ? (Object.hasOwn(at.properties!, name) ? at.properties![name] : undefined) : valuesSchema(at);
    if (!at) return undefined;
  }
  return path;
}
