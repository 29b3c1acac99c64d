/** Parses the annotations of one Ingress as ingress-nginx does. An invalid value is recorded and treated as absent. */
import { ipRangeText, ipText, parseIp, parseIpRange } from '../../../schemas/go/ip-address.js';
import { encodeNonAscii } from '../../proxy/canonical-path.js';
import { isFieldName, isLine, isToken } from '../../proxy/safe-strings.js';
import { readTemplate } from './template-variables.js';

const SIZE_UNITS = { '': 1, k: 1_024, m: 1_024 ** 2, g: 1_024 ** 3 } as const;

export class AnnotationValues {
  /** The problem with each invalid annotation, phrased to follow its name. */
  readonly problems = new Map<string, string>();

  constructor(private readonly values: Readonly<Record<string, string>> = {}) {}

  get names(): readonly string[] {
    return Object.keys(this.values);
  }

  reject(name: string, reason: string): undefined {
    this.problems.set(name, reason);
  }

  /** Records a problem for each of `names` that is set without the annotation `needed`. */
  requireFor(needed: string, names: readonly string[]): void {
    if (this.text(needed) !== undefined) return;
    for (const name of names) if (this.text(name) !== undefined) this.reject(name, `has no effect without ${needed}`);
  }

  /** Trimmed; undefined if it is empty. */
  text(name: string): string | undefined {
    return this.values[name]?.trim() || undefined;
  }

  /** Printable ASCII. */
  line(name: string): string | undefined {
    const text = this.text(name);
    return text === undefined || isLine(text)
      ? text
      : this.reject(name, 'contains line breaks or non-ASCII characters');
  }

  /** One word of printable ASCII. */
  token(name: string): string | undefined {
    const text = this.text(name);
    return text === undefined || isToken(text) ? text : this.reject(name, 'contains spaces or non-ASCII characters');
  }

  /** A list separated by commas or whitespace. */
  list(name: string): readonly string[] | undefined {
    return this.text(name)
      ?.split(/[\s,]+/)
      .filter(Boolean);
  }

  /** A list of header or method names, or `*`. */
  fieldNames(name: string): readonly string[] | undefined {
    const names = this.list(name);
    const invalid = names?.find((candidate) => !isFieldName(candidate));
    return invalid === undefined
      ? names
      : this.reject(name, `contains ${JSON.stringify(invalid)}, which is not a valid name`);
  }

  /** CIDRs or single addresses, as canonical CIDRs. */
  ranges(name: string): readonly string[] | undefined {
    const ranges = this.list(name)?.map((text) => ({ text, range: canonicalRange(text) }));
    const invalid = ranges?.find(({ range }) => range === undefined);
    if (invalid)
      return this.reject(name, `contains ${JSON.stringify(invalid.text)}, which is not an IP address or CIDR`);
    return ranges?.map(({ range }) => range!);
  }

  /** A URL, path or host with nginx variables, as a Token and Template. */
  template(name: string): string | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const encoded = encodeNonAscii(text);
    const read = isToken(encoded) ? readTemplate(encoded) : { problem: 'contains control characters' };
    return typeof read === 'string' ? read : this.reject(name, read.problem);
  }

  /** Like Go's `strconv.ParseBool`, but case-insensitive. */
  flag(name: string): boolean | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^(?:1|t|true)$/i.test(text)) return true;
    return /^(?:0|f|false)$/i.test(text) ? false : this.reject(name, 'must be "true" or "false"');
  }

  /** A non-negative integer, capped at `max`. Seconds may be written as `60s`. */
  number(name: string, max: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (!/^\+?\d+s?$/.test(text)) return this.reject(name, 'must be a whole number, such as "60"');
    return Math.min(Number.parseInt(text, 10), max);
  }

  /** In bytes. */
  size(name: string): number | undefined {
    const text = this.text(name)?.toLowerCase();
    if (text === undefined) return undefined;
    const [, count, unit = ''] = /^(\d+)([kmg]?)$/.exec(text) ?? [];
    if (count === undefined) return this.reject(name, 'must be a size such as "512k", "8m" or "1g"');
    return Math.min(Number(count) * SIZE_UNITS[unit as keyof typeof SIZE_UNITS], Number.MAX_SAFE_INTEGER);
  }

  oneOf<Value extends string>(name: string, values: readonly Value[]): Value | undefined {
    const text = this.text(name)?.toLowerCase();
    if (text === undefined) return undefined;
    const found = values.find((value) => value.toLowerCase() === text);
    return found ?? this.reject(name, `must be ${values.length > 1 ? 'one of ' : ''}${values.join(', ')}`);
  }
}

function canonicalRange(text: string): string | undefined {
  const address = parseIp(text);
  const range = parseIpRange(address ? `${ipText(address)}/${address.family === 'IPv4' ? 32 : 128}` : text);
  return range && ipRangeText(range);
}
