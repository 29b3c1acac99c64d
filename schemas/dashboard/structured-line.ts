/** Recognizes a log line that is a JSON object, and finds its level and message. Pure. */

export interface StructuredLine {
  /** In lower case. */
  readonly level: string | undefined;
  readonly message: string | undefined;
  /** The other fields. Values other than strings are JSON. */
  readonly fields: readonly (readonly [name: string, value: string])[];
}

const LEVEL_FIELDS = ['level', 'severity', 'lvl', 'log.level'];
const MESSAGE_FIELDS = ['msg', 'message'];
/** The numeric levels of pino and Bunyan. */
const LEVEL_NAMES = new Map(
  ['trace', 'debug', 'info', 'warn', 'error', 'fatal'].map((name, at) => [`${at + 1}0`, name]),
);
const FIELDS_MAX = 50;

/** Keeps the digits of large numbers, such as IDs, which parsing would round. */
function keepDigits(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  if (context?.source === undefined) throw new RangeError('a number cannot be represented');
  return context.source;
}

/** Returns undefined for a line that is better shown as it is. */
export function parseStructuredLine(text: string): StructuredLine | undefined {
  if (!text.startsWith('{')) return undefined;
  let entries: [string, unknown][];
  try {
    entries = Object.entries(JSON.parse(text, keepDigits) as object);
  } catch {
    return undefined;
  }
  if (entries.length === 0 || entries.length > FIELDS_MAX) return undefined;
  const fields = new Map(
    entries.map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]),
  );
  const take = (names: readonly string[]): string | undefined => {
    const name = names.find((candidate) => fields.has(candidate));
    if (name === undefined) return undefined;
    const value = fields.get(name);
    fields.delete(name);
    return value;
  };
  const [level, message] = [take(LEVEL_FIELDS)?.toLowerCase(), take(MESSAGE_FIELDS)];
  return { level: level && (LEVEL_NAMES.get(level) ?? level), message, fields: [...fields] };
}
