/** Validation of a pod's dnsConfig and hostAliases. */
import type { IHostAlias, IPodDNSConfig } from '../../api/core-v1.js';
import { invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Subdomain, underscoredSubdomain } from '../../meta/names.js';
import type { Input } from '../input.js';
import { looseIp } from '../networking/ip-rules.js';
import { ratcheted } from '../ratcheting.js';
import type { Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

// Limits of libc's resolver.
const NAMESERVERS_MAX = 3;
const SEARCHES_MAX = 32;
const SEARCH_CHARS_MAX = 2048;

export function checkAddress(errors: Errors, path: Path, address = ''): void {
  for (const reason of looseIp(address)) errors.push(ratcheted(invalid(path, address, reason)));
}

function checkSearches(errors: Errors, path: Path, searches: readonly string[]): void {
  if (searches.length > SEARCHES_MAX) {
    errors.push(invalid(path, searches, `must not have more than ${SEARCHES_MAX} search paths`));
  }
  if (searches.join(' ').length > SEARCH_CHARS_MAX) {
    const reason = `must not have more than ${SEARCH_CHARS_MAX} characters (including spaces) in the search list`;
    errors.push(invalid(path, searches, reason));
  }
  searches.forEach((search, i) => {
    if (search === '.') return;
    const name = search.endsWith('.') ? search.slice(0, -1) : search;
    pushInvalid(errors, path.index(i), name, underscoredSubdomain(name));
  });
}

export function checkDns(
  errors: Errors,
  path: Path,
  dnsPolicy: string | undefined,
  config: Input<IPodDNSConfig> | undefined,
): void {
  if (dnsPolicy === 'None') {
    if (!config) return void errors.push(required(path, 'must provide `dnsConfig` when `dnsPolicy` is None'));
    if (!config.nameservers?.length) {
      const reason = 'must provide at least one DNS nameserver when `dnsPolicy` is None';
      return void errors.push(required(path.child('nameservers'), reason));
    }
  }
  if (!config) return;
  const { nameservers = [], searches = [], options = [] } = config;
  const at = path.child('nameservers');
  if (nameservers.length > NAMESERVERS_MAX) {
    errors.push(invalid(at, nameservers, `must not have more than ${NAMESERVERS_MAX} nameservers`));
  }
  nameservers.forEach((address: string, i: number) => {
    checkAddress(errors, at.index(i), address);
  });
  checkSearches(errors, path.child('searches'), searches);
  options.forEach(({ name }: { name?: string }, i: number) => {
    if (!name) errors.push(required(path.child('options').index(i), 'must not be empty'));
  });
}

export function checkHostAliases(errors: Errors, path: Path, aliases: readonly Input<IHostAlias>[]): void {
  aliases.forEach(({ ip = '', hostnames = [] }, i) => {
    const at = path.index(i);
    checkAddress(errors, at.child('ip'), ip);
    hostnames.forEach((name: string, j: number) => {
      pushInvalid(errors, at.child('hostnames').index(j), name, dns1123Subdomain(name));
    });
  });
}
