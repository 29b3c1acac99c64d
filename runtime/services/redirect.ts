import { endpointOf, isLoopback } from '../../bus/dial/proxy.js';

const REDIRECTS_MAX = 5;

/**
 * Returns the URL to which a response redirects, if it does. `count` is the number of earlier redirects. Throws for one
 * that must not be followed. Only for GET requests without credentials.
 */
export function redirectOf(from: URL, status: number, location: string | undefined, count: number): URL | undefined {
  if (status < 300 || status > 399 || !location) return undefined;
  if (count >= REDIRECTS_MAX) throw new Error(`more than ${REDIRECTS_MAX} redirects`);
  const next = URL.parse(location, from.href);
  if (!next) throw new Error('it redirects to an invalid URL');
  if (from.protocol === 'https:' && next.protocol !== 'https:') throw new Error('it redirects to a URL without HTTPS');
  if (isLoopback(endpointOf(next)) && !isLoopback(endpointOf(from)))
    throw new Error('it redirects to a loopback address');
  return next;
}
