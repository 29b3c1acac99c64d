/**
 * A store whose primary moves between machines has several addresses, of which only the primary's accepts connections.
 * Its URL lists the others in a parameter: `rediss://10.0.1.5:16380?alternates=10.0.2.5,10.0.3.5`.
 */
import { endpointOf } from '../../../bus/dial/proxy.js';

const PARAMETER = 'alternates';

/** Returns the URL's query, which is empty for a store with one address. */
export const alternatesQuery = (alternates: readonly string[]): string =>
  alternates.length === 0 ? '' : `?${PARAMETER}=${alternates.join(',')}`;

export const alternatesOf = (url: URL): readonly string[] =>
  (url.searchParams.get(PARAMETER) ?? '').split(',').filter((host) => host !== '');

export const storeHostsOf = (url: URL): readonly string[] => [endpointOf(url).hostname, ...alternatesOf(url)];

/** The part of the store's URL after the user name. */
export function storeLocation({ hosts, port }: { readonly hosts: readonly string[]; readonly port: number }): string {
  const [first = '', ...others] = hosts;
  return `${first.includes(':') ? `[${first}]` : first}:${port}${alternatesQuery(others)}`;
}
