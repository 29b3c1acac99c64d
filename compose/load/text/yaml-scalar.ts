/** Resolves a YAML scalar as Compose does. Unlike for Kubernetes, `yes` and `off` are strings, and dates are dates. */
import { scalarValue } from '../../../schemas/encoding/yaml/scalar-value.js';
import type { YamlScalar } from '../../../schemas/encoding/yaml/yaml-node.js';
import { ExactNumber } from '../../../schemas/json/exact-number.js';
import type { Tree } from './tree.js';

const DATE =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:[Tt](\d\d?:\d\d?:\d\d?)(\.\d+)?(Z|[-+]\d\d:\d\d)| (\d\d?:\d\d?:\d\d?)(\.\d+)?)?$/;

export function resolveScalar(node: YamlScalar): Pick<Tree, 'value' | 'printed'> {
  const { type, value } = scalarValue(node);
  if (type === 'bool') return { value: /^(true|false)$/i.test(node.text) ? value : node.text };
  if (type === 'null' || type === 'str') return { value };
  if (value instanceof ExactNumber) return { value: Number(value.digits), printed: value.digits };
  return { value, printed: node.text === '-0' ? '-0' : type === 'float' ? printFloat(value) : String(value) };
}

/** Go's `%v`: the shortest digits, with an exponent from a million upwards. */
function printFloat(value: number): string {
  const [digits, power] = value.toExponential().split('e');
  const exponent = Number(power);
  if (power === undefined || (exponent >= -4 && exponent < 6)) return String(value);
  return `${digits}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** Returns the text that Compose makes of an unquoted date, or undefined if the scalar is not one. */
export function printDate({ text, isPlain, tag }: YamlScalar): string | undefined {
  const found = isPlain && tag === undefined ? DATE.exec(text) : null;
  if (!found) return undefined;
  const [, year, month, day, zonedTime, zonedFraction, zone = 'Z', localTime, localFraction] = found;
  const pad = (numbers: string) => numbers.replace(/\b\d\b/g, '0$&');
  const date = pad(`${year}-${month}-${day}`);
  const time = pad(zonedTime ?? localTime ?? '0:0:0');
  if (!new Date(`${date}T${time}Z`).toJSON()?.startsWith(`${date}T${time}`)) return undefined;
  const fraction = (zonedFraction ?? localFraction ?? '').slice(0, 10).replace(/\.?0*$/, '');
  const offset = zone === 'Z' ? '+0000' : zone.replace(':', '');
  return `${date} ${time}${fraction} ${offset} ${offset === '+0000' ? 'UTC' : offset}`;
}
