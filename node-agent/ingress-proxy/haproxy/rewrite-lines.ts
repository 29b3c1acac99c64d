/** Generates path rewrites and redirects. */
import type { PathRewrite } from '../../../networking/proxy/proxy-filters.js';
import type { PathMatch, RedirectAction } from '../../../networking/proxy/routing-table.js';
import { isSet, literalFormat, plainFormat, quoted, errorResponseRule } from './config-text.js';
import { REQUESTED_HOST } from './request-rules.js';
import { pathCondition } from './rule-conditions.js';
import { templateFormat } from './template-format.js';
import { REFUSE_UNDECIDED } from './pattern-conditions.js';

/** Rewrites keep the client's escapes, such as `%2F`, if the rule matches that spelling too. */
export const spellingLines = (matched: PathMatch): string[] => [
  `http-request set-var(txn.path) var(txn.spelled) if ${pathCondition(matched, 'var(txn.spelled)')}`,
  ...(matched.kind === 'regex' ? [REFUSE_UNDECIDED] : []),
];

/** `matched` is the path of the rule. */
export function rewriteLines(matched: PathMatch, { kind, value }: PathRewrite): string[] {
  if (kind === 'full') return [`http-request set-path ${literalFormat(value)}`];
  if (kind === 'regex') return templateRewriteLines(value);
  const length = matched.value === '/' ? 0 : matched.value.length;
  const whole = value.replace(/\/$/, '');
  const rest = `%[var(txn.path),bytes(${length})]`;
  const isWhole = `{ var(txn.path),length eq ${length} }`;
  return [
    `http-request set-path ${literalFormat(value || '/')} if ${isWhole}`,
    `http-request set-path ${quoted(plainFormat(whole) + rest)} if !${isWhole}`,
  ];
}

function templateRewriteLines(template: string): string[] {
  const keepsQuery = !template.endsWith('?');
  const target = keepsQuery ? template : template.slice(0, -1);
  return [
    `http-request set-var-fmt(txn.target) ${templateFormat(target || '/')}`,
    'http-request set-var-fmt(txn.target) /%[var(txn.target)] unless { var(txn.target) -m beg / }',
    // A group can begin inside a segment: with `/app(.*)` and `/public/$1`, `/app../x` would leave `/public`.
    `${errorResponseRule(400, 'bad-request', 'The rewritten path is not valid.')} if { var(txn.target) -m reg -i '^[^?]*(/|%2f)\\.\\.?(/|%2f|\\?|$)|[[:space:]]' }`,
    ...(keepsQuery ? appendQueryLines() : []),
    'http-request set-pathq %[var(txn.target)]',
  ];
}

const appendQueryLines = (): string[] => [
  'http-request set-var-fmt(txn.query) &%[query] if { query,length gt 0 } { var(txn.target) -m sub ? }',
  'http-request set-var-fmt(txn.query) ?%[query] if { query,length gt 0 } !{ var(txn.target) -m sub ? }',
  `http-request set-var-fmt(txn.target) %[var(txn.target)]%[var(txn.query)] if ${isSet('query')}`,
];

const ownPorts = { http: 80, https: 443 } as const;

/** A backend's lines. The frontend has recorded the scheme and port that the client used. */
export function redirectLines(
  matched: PathMatch,
  redirect: RedirectAction,
  portOf: (port: number) => number,
): string[] {
  const { status, location, keepsQuery, scheme, host, port, path } = redirect;
  if (location !== undefined) return locationLines(status, location, keepsQuery);
  const at = (number: number) => (scheme && ownPorts[scheme] === number ? '' : `:${number}`);
  const shownPort = port !== undefined ? at(portOf(port)) : scheme ? at(portOf(ownPorts[scheme])) : '%[var(txn.port)]';
  const name = host === undefined ? `%[${REQUESTED_HOST}]` : plainFormat(host);
  const to = (shown: string) =>
    `http-request redirect code ${status} location ${quoted(`${scheme ?? '%[var(txn.scheme)]'}://${name}${shown}%[pathq]`)}`;
  const schemes = (['http', 'https'] as const).filter(
    (candidate) => !scheme && port && ownPorts[candidate] === portOf(port),
  );
  return [
    ...(path ? [...spellingLines(matched), ...rewriteLines(matched, path)] : []),
    ...schemes.map((candidate) => `${to('')} if { var(txn.scheme) -m str ${candidate} }`),
    to(shownPort),
  ];
}

function locationLines(status: number, location: string, keepsQuery = false): string[] {
  const [address = '', fragment = ''] = location.split(/(#.*)/);
  return [
    `http-request set-var-fmt(txn.target) ${templateFormat(address)}`,
    ...(keepsQuery ? appendQueryLines() : []),
    `http-request return status ${status} hdr location %[var(txn.target)]${fragment && templateFormat(fragment)}`,
  ];
}
