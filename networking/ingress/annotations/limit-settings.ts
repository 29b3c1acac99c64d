/** Rate limits and the size limit of request bodies. */
import type { ProxyFilters, RateLimitFilter, RateLimit } from '../../proxy/proxy-filters.js';
import type { AnnotationValues } from './annotation-values.js';

export type LimitSettings = Pick<ProxyFilters, 'rate' | 'bodyBytesMax'>;

export const limitAnnotations = [
  'limit-rps',
  'limit-rpm',
  'limit-burst-multiplier',
  'limit-allowlist',
  'limit-whitelist',
  'proxy-body-size',
];

const REQUESTS_MAX = 1_000_000;
/** The default of ingress-nginx. */
const BURST_MULTIPLIER = 5;

export function limitSettings(values: AnnotationValues): LimitSettings {
  const rate = rateOf(values);
  const bodyBytesMax = values.size('proxy-body-size'); // 0 means unlimited.
  return { ...(rate && { rate }), ...(bodyBytesMax && { bodyBytesMax }) };
}

function rateOf(values: AnnotationValues): RateLimitFilter | undefined {
  const multiplier = values.number('limit-burst-multiplier', REQUESTS_MAX) ?? BURST_MULTIPLIER;
  const limitOf = (name: string, perSeconds: 1 | 60): RateLimit[] => {
    const requestsMax = values.number(name, REQUESTS_MAX); // 0 means unlimited.
    return requestsMax ? [{ requestsMax, perSeconds, burst: Math.min(requestsMax * multiplier, REQUESTS_MAX) }] : [];
  };
  const [first, also] = [...limitOf('limit-rps', 1), ...limitOf('limit-rpm', 60)];
  const exemptSources = values.ranges('limit-allowlist') ?? values.ranges('limit-whitelist');
  return first && { ...first, ...(also && { also }), ...(exemptSources && { exemptSources }) };
}
