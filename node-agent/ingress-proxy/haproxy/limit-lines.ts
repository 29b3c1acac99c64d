/** Generates rate limits and the size limit of request bodies. See lua/limits.lua. */
import type { RateLimitFilter } from '../../../networking/proxy/proxy-filters.js';
import { isSet, errorResponseRule } from './config-text.js';
import type { SharedSections } from './shared-sections.js';

/** The number of clients tracked per zone. Beyond that, HAProxy evicts the least recent ones. */
const CLIENTS_MAX = '100k';
const EXPIRY_SECONDS_MAX = 86_400;

/** A request counts only if every limit admits it. */
export function rateLines(shared: SharedSections, name: string, rate: RateLimitFilter): string[] {
  const { zone = name, also, exemptSources, status = 503 } = rate;
  const limits = also ? [rate, also] : [rate];
  const drainSeconds = limits.map(({ requestsMax, perSeconds, burst }) => ((burst + 1) * perSeconds) / requestsMax);
  const expiry = Math.min(Math.ceil(Math.max(...drainSeconds)) + 1, EXPIRY_SECONDS_MAX);
  shared.scripts.add('limits.lua');
  shared.sections.set(`backend rate:${zone}`, [
    `stick-table type ipv6 size ${CLIENTS_MAX} expire ${expiry}s store gpt(2)`,
  ]);
  const isLimited = exemptSources ? `!${shared.isSourceIn(`${name}.exempt`, exemptSources)}` : '{ always_true }';
  return [
    `http-request track-sc0 src table rate:${zone} if ${isLimited}`,
    ...limits.flatMap(({ requestsMax, perSeconds, burst }, slot) => [
      `http-request lua.take_from_bucket ${slot} ${(requestsMax * 60) / perSeconds} ${burst} if ${isLimited}`,
      `${errorResponseRule(status, 'rate-limit', 'Too many requests. Try again later.')} if ${isLimited} !${isSet(`bucket${slot}`)}`,
    ]),
    ...limits.map((_, slot) => `http-request sc-set-gpt(${slot},0) var(txn.bucket${slot}) if ${isLimited}`),
  ];
}

export function bodyLimitLines(shared: SharedSections, bytesMax: number): string[] {
  shared.scripts.add('limits.lua');
  return [
    `${errorResponseRule(413, 'body-too-large', 'The request body is too large.')} if { req.hdr_val(content-length) gt ${bytesMax} }`,
    `http-request set-var(txn.body_limit) int(${bytesMax}) if { req.hdr(transfer-encoding) -m found } || { fc_http_major 2 } !{ req.hdr(content-length) -m found }`,
    'filter lua.limit_body',
    // A filter can end a request only with HAProxy's 400.
    'http-error status 400 content-type text/plain string "The request body is too large or incomplete.\\n"',
    `http-after-response set-status 413 if ${isSet('body_too_large')}`,
  ];
}
