/** The way to servers that administrators name by URL: straight there, and never to a pod through its node. */
import type { Bus } from '../../bus/bus.js';
import type { Destination } from '../../runtime/services/destination.js';
import { parseRequestUrl } from '../../runtime/services/request-url.js';

export const noPods: Pick<Bus, 'openStream'> = {
  openStream: () => Promise.reject(new Error('it is reached by its address alone')),
};

/** Throws an Error for a URL of another scheme. */
export function addressIn(url: string, schemes: readonly string[] = ['https:']): Destination {
  const { scheme, hostname, port } = parseRequestUrl(url);
  if (!schemes.includes(`${scheme}:`)) throw new Error(`${url}: URL scheme must be https`);
  return { address: hostname, port };
}
