/** The schema formats that Kubernetes validates. Other formats are ignored. */
import { isMailAddress } from '../go/mail.js';
import { REGEXP_SPACE } from '../go/strings.js';
import { requestUriError } from '../go/url.js';
import { parseIp, parseIpRange, isIp } from '../go/ip-address.js';
import { isCreditCard, isIsbn10, isIsbn13 } from './check-digits.js';
import { isDate, isDateTime, parseSchemaDuration } from './time-formats.js';

export type FormatRule = (text: string) => boolean;

const HOST_CHARACTER = 'a-zA-Z0-9\\p{S}\\p{L}';
const HOST_WORD = `[${HOST_CHARACTER}](-?[${HOST_CHARACTER}]{0,62})?`;
const HOST_LABEL = `[${HOST_CHARACTER}]([-${HOST_CHARACTER}]{0,61}[${HOST_CHARACTER}])?`;
const HOST_NAME = new RegExp(`^(?:${HOST_WORD}|(?:${HOST_LABEL}\\.)+[a-zA-Z\\p{L}]{2,63})$`, 'u');

function isHostname(text: string): boolean {
  if (text.length > 255 || Buffer.byteLength(text) > 255 || !HOST_NAME.test(text)) return false;
  return text.split('.').every((label) => Buffer.byteLength(label) <= 63);
}

const uuid = (version: string, variant: string): FormatRule => {
  const form = new RegExp(
    `^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}[0-9a-f]{3}-?${variant}[0-9a-f]{3}-?[0-9a-f]{12}$`,
    'i',
  );
  return (text) => form.test(text);
};

const HEX = '[0-9a-f]';
const matching = (form: RegExp): FormatRule => form.test.bind(form);
const MAC = new RegExp(
  `^(?:${HEX}{2}([:-])(?:${HEX}{2}\\1){4}(?:(?:${HEX}{2}\\1){2}|(?:${HEX}{2}\\1){14})?${HEX}{2}|(?:${HEX}{4}\\.){2}(?:${HEX}{4}\\.|(?:${HEX}{4}\\.){7})?${HEX}{4}|${HEX}{12}|${HEX}{16}|${HEX}{40})$`,
  'i',
);
const BYTE = `[${REGEXP_SPACE}]*(0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])[${REGEXP_SPACE}]*`;

/** Keyed by the format's name without dashes. */
const RULES: Readonly<Record<string, FormatRule>> = {
  bsonobjectid: matching(/^[0-9a-f]{24}$/i),
  uri: (text) => requestUriError(text) === undefined,
  email: isMailAddress,
  hostname: isHostname,
  ipv4: (text) => text.includes('.') && parseIp(text) !== undefined,
  ipv6: (text) => text.includes(':') && isIp(text),
  cidr: (text) => parseIpRange(text) !== undefined,
  mac: matching(MAC),
  uuid: uuid('[0-9a-f]', '[0-9a-f]'),
  uuid3: uuid('3', '[0-9a-f]'),
  uuid4: uuid('4', '[89ab]'),
  uuid5: uuid('5', '[89ab]'),
  isbn: (text) => isIsbn10(text) || isIsbn13(text),
  isbn10: isIsbn10,
  isbn13: isIsbn13,
  creditcard: isCreditCard,
  ssn: (text) => text.length === 11 && /^\d{3}[- ]?\d{2}[- ]?\d{4}$/.test(text),
  hexcolor: matching(/^#?([0-9a-f]{3}|[0-9a-f]{6})$/i),
  rgbcolor: matching(new RegExp(`^rgb\\(${BYTE},${BYTE},${BYTE}\\)$`)),
  byte: (text) => text !== '' && text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text),
  password: () => true,
  date: isDate,
  duration: (text) => parseSchemaDuration(text) !== undefined,
  datetime: isDateTime,
  k8sshortname: (text) => text.length <= 63 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(text),
  k8slongname: (text) =>
    text.length <= 253 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/.test(text),
};

/** Returns the validator for a string format, or undefined if Kubernetes does not know the format. */
export function formatRuleOf(format: string): FormatRule | undefined {
  const name = format.replaceAll('-', '');
  return Object.hasOwn(RULES, name) ? RULES[name] : undefined;
}

const NUMBER_FORMATS: Readonly<Record<string, readonly string[]>> = {
  integer: ['int32', 'int64'],
  number: ['float', 'double'],
};

/** Whether the format applies to the type ('' for an untyped schema). */
export function isKnownFormat(type: string, format: string): boolean {
  if (type === '' || type === 'string') return formatRuleOf(format) !== undefined;
  return NUMBER_FORMATS[type]?.includes(format) ?? false;
}
