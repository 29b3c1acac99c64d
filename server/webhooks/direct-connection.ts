/**
 * Connects to servers that an administrator configures by URL. These are dialed directly, never through a node's tunnel
 * to a pod.
 */
import type { Bus } from '../../bus/bus.js';
import type { Destination } from '../../runtime/services/destination.js';
import { parseRequestUrl } from '../../runtime/services/request-url.js';

export const noPodTunnels: Pick<Bus, 'openStream'> = {
  openStream: () =>
    Promise.reject(new Error('this server can only be reached directly by its address, not through a node')),
};

/** Throws if the URL's scheme is not in `schemes`. */
export function parseDestination(url: string, schemes: readonly string[] = ['https:']): Destination {
  const { scheme, hostname, port } = parseRequestUrl(url);
  if (!schemes.includes(`${scheme}:`)) throw new Error(`${url}: URL scheme must be https`);
  return { address: hostname, port };
}
