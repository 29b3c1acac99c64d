import { formatRuleOf } from '../../formats/formats.js';
import { requestUriError } from '../../go/url.js';
import {
  dns1035Label,
  dns1123Label,
  dns1123Subdomain,
  forPrefix,
  labelValue,
  type NameRule,
  qualifiedName,
} from '../../meta/names.js';
import { ItemList } from '../values/list-value.js';
import { Extension, NONE, Optional, type Value } from '../values/value.js';
import type { Cost, Definition } from './overload.js';
import { plus, scaled, times } from '../cost/size.js';
import { PER_CHARACTER, sizeOf } from './costs.js';

class NamedFormat extends Extension {
  readonly typeName = 'kubernetes.NamedFormat';

  constructor(
    readonly name: string,
    /** The length of the equivalent regular expression, which determines the cost of a validation. */
    readonly patternLength: number,
    readonly rule: NameRule,
  ) {
    super();
  }

  equals(other: NamedFormat): boolean {
    return this.name === other.name;
  }
}

/** Wraps the rule of a schema format, with Kubernetes' message. */
function schemaFormat(name: string, message: string): NameRule {
  const isValid = formatRuleOf(name)!;
  return (text) => (isValid(text) ? [] : [message]);
}

const formats = new Map<string, NamedFormat>(
  (
    [
      ['dns1123Label', 30, dns1123Label],
      ['dns1123Subdomain', 60, dns1123Subdomain],
      ['dns1035Label', 30, dns1035Label],
      ['qualifiedName', 60, qualifiedName],
      ['dns1123LabelPrefix', 30, forPrefix(dns1123Label)],
      ['dns1123SubdomainPrefix', 60, forPrefix(dns1123Subdomain)],
      ['dns1035LabelPrefix', 30, forPrefix(dns1035Label)],
      ['labelValue', 40, labelValue],
      ['uri', 1103, (text) => [requestUriError(text) ?? []].flat()],
      ['uuid', 87, schemaFormat('uuid', 'does not match the UUID format')],
      ['byte', 84, schemaFormat('byte', 'invalid base64')],
      ['date', 83, schemaFormat('date', 'invalid date')],
      ['datetime', 83, schemaFormat('datetime', 'invalid datetime')],
    ] satisfies [string, number, NameRule][]
  ).map(([name, length, rule]) => [name, new NamedFormat(name, length, rule)]),
);

function validate(format: NamedFormat, text: string): Optional {
  const messages = format.rule(text);
  return messages.length === 0 ? NONE : new Optional(new ItemList([...messages]));
}

const PATTERN_MAX = 128;
const validating: Cost = {
  actual: ([format, text]) =>
    Math.ceil((1 + sizeOf(text as Value)) * PER_CHARACTER) * Math.ceil((format as NamedFormat).patternLength / 4),
  estimated: (call) => times(scaled(plus(call.size(1).max, 0), PER_CHARACTER), PATTERN_MAX / 4),
};

const FORMAT = 'kubernetes.NamedFormat';

export const formatFunctions: readonly Definition[] = [
  [`format.named(string): optional(${FORMAT})`, ([name]) => new Optional(formats.get(name))],
  ...Array.from(formats, ([name, format]): Definition => [`format.${name}(): ${FORMAT}`, () => format]),
  [`${FORMAT} validate(string): optional(list(string))`, ([format, text]) => validate(format, text), validating],
];
