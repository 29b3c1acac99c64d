/** Values that Kubernetes parses with Go's standard library. `../syntax/main.go` provides Go's answers. */
import { compileExpression } from '../../../../../schemas/cel/compile-expression.js';
import { declare } from '../../../../../schemas/cel/types/declared.js';
import { formatRuleOf } from '../../../../../schemas/formats/formats.js';
import { parseDateTime, parseSchemaDuration } from '../../../../../schemas/formats/time-formats.js';
import { parseDurationNanos } from '../../../../../schemas/go/duration.js';
import { parseDouble, parseInteger, parseUnsigned } from '../../../../../schemas/go/numbers.js';
import { trimSpace } from '../../../../../schemas/go/strings.js';
import { type Instant, parseInstant, RFC3339, RFC3339_MICRO } from '../../../../../schemas/go/time.js';
import { timeZoneNames } from '../../../../../schemas/go/time-zones.js';
import { parseUrl, requestUriError } from '../../../../../schemas/go/url.js';
import { parseQuery } from '../../../../../schemas/go/url-escapes.js';
import { parseSchedule } from '../../../../../schemas/kinds/batch/cron-schedule.js';
import * as ipRules from '../../../../../schemas/kinds/networking/ip-rules.js';
import { type Mechanism, picksFor } from '../mechanism.js';
import * as inputs from './go-syntax-inputs.js';

type Part = string | number | bigint | boolean | undefined;

const REFUSED = 'refused';
const joined = (parts: readonly Part[]): string => parts.map((part) => String(part ?? REFUSED)).join(' | ');

function mechanism(name: string, from: inputs.Inputs, answer: (text: string) => Part[]): Mechanism<string> {
  return {
    name: `go-${name}`,
    program: 'syntax',
    cases: 5_000,
    ask: (number) => inputs.mutatedSample(picksFor(number, name), from),
    answer: (text) => joined(answer(text)),
  };
}

/** Messages are compared, except those that may quote a part of a character and those about IP literals. */
const message = (text: string, error: string): string =>
  Buffer.byteLength(text) !== text.length || error.includes('ParseAddr') ? REFUSED : error;
const valid = (text: string): string => text.replace(/\ufffd+/g, '?');
const hex = (text: string): string => Buffer.from(text).toString('hex');
const inFormats = (text: string, names: string): boolean[] => names.split(' ').map((name) => formatRuleOf(name)!(text));

/** A CEL expression as a function of the string `self`, which returns undefined for an error. */
function celFunction(source: string): (self: string) => Part {
  const compiled = compileExpression(source, new Map([['self', declare({ type: 'string' }, false, 'self')!]]));
  if ('errors' in compiled) throw new Error(compiled.errors);
  return (self) => {
    const evaluation = compiled.expression.evaluate([self], 1_000_000);
    return 'failure' in evaluation ? undefined : (evaluation.value as Part);
  };
}

function answerUrl(text: string): Part[] {
  const error = requestUriError(text);
  const request = error === undefined || message(text, error);
  const url = parseUrl(text);
  if (typeof url === 'string') return [request, message(text, url)];
  const pairs = [...parseQuery(url.rawQuery)].flatMap(([key, values]) =>
    values.map((value) => `${hex(valid(key))}=${hex(valid(value))}`),
  );
  const authority = [url.user !== undefined, url.user ?? '', valid(url.host), valid(url.hostname), url.port];
  const rest = [url.escapedPath, url.rawQuery, valid(url.fragment), url.toString(), pairs.sort().join('&')];
  return [request, url.scheme, ...authority, ...rest];
}

function answerTime(text: string): Part[] {
  const shown = (instant: Instant | string | undefined) =>
    typeof instant === 'string'
      ? message(text, instant)
      : instant && `${instant.seconds} ${instant.nanos} ${instant.offsetSeconds}`;
  const instants = [parseInstant(text, RFC3339), parseInstant(text, RFC3339_MICRO), parseDateTime(text)];
  return [...instants.map(shown), ...inFormats(text, 'date date-time')];
}

function answerDuration(text: string): Part[] {
  const nanos = parseDurationNanos(text);
  return [typeof nanos === 'string' ? message(text, nanos) : nanos, parseSchemaDuration(text)];
}

function answerNumber(text: string): Part[] {
  const double = parseDouble(text);
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(double ?? 0);
  const bits = double === undefined ? undefined : Number.isNaN(double) ? 'NaN' : bytes.toString('hex');
  return [parseInteger(text), parseUnsigned(text), bits, hex(trimSpace(text))];
}

const [isIp, isCidr] = [celFunction('isIP(self)'), celFunction('isCIDR(self)')];

function answerAddress(text: string): Part[] {
  const { looseIp, canonicalIp, looseCidr, canonicalCidr, interfaceAddress } = ipRules;
  const messages = [looseIp, canonicalIp, looseCidr, canonicalCidr].map((rule) => rule(text).join(';'));
  return [
    isIp(text),
    isCidr(text),
    ...messages,
    interfaceAddress(text).length === 0,
    ...inFormats(text, 'ipv4 ipv6 cidr'),
  ];
}

function answerSchedule(text: string): Part[] {
  const schedule = parseSchedule(text);
  if (typeof schedule === 'string') return [message(text, schedule)];
  const nextMs = schedule.next(Date.UTC(2022, 0, 15, 12));
  return [nextMs === undefined ? 'never' : nextMs / 1_000];
}

const offsetsInZone = ['2022-01-15T12:00:00Z', '2022-07-15T12:00:00Z'].map((time) => {
  const at = `timestamp('${time}')`;
  return celFunction(
    `(${at}.getDate(self) - 15) * 86400 + (${at}.getHours(self) - 12) * 3600 + ${at}.getMinutes(self) * 60`,
  );
});
const zoneNames = [...inputs.oddZones, ...timeZoneNames()];

/** Tests each name unchanged, and then in lower case. */
const zones: Mechanism<string> = {
  name: 'go-zones',
  program: 'syntax',
  cases: 1_250,
  ask(number) {
    const name = zoneNames[number % zoneNames.length]!;
    return number < zoneNames.length ? name : name.toLowerCase();
  },
  answer(name) {
    const offsets = offsetsInZone.map((offset) => offset(name));
    return offsets[0] === undefined ? REFUSED : joined(offsets);
  },
};

export const goSyntax: readonly Mechanism[] = [
  mechanism('urls', inputs.urls, answerUrl),
  mechanism('times', inputs.times, answerTime),
  mechanism('durations', inputs.durations, answerDuration),
  mechanism('numbers', inputs.numbers, answerNumber),
  mechanism('addresses', inputs.addresses, answerAddress),
  mechanism('schedules', inputs.schedules, answerSchedule),
  mechanism('emails', inputs.emails, (text) => inFormats(text, 'email')),
  mechanism('formats', inputs.formats, (text) =>
    inFormats(text, 'hostname mac uuid uuid4 isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte'),
  ),
  zones,
];
