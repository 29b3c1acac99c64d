/** Converts the addresses that servers listen on to those that clients dial. */
import { parseIp } from '../go/ip-address.js';

/** True for every spelling of "all interfaces": an empty host, `0`, `0.0.0.0`, `::`, `::0` and so on. */
export function isWildcardHost(host: string): boolean {
  return /^(0+(\.0+){0,3})?$/.test(host) || parseIp(host)?.value === 0n;
}

/** Where a client on the same machine reaches a server that listens on `host`. */
export function localHostOf(host: string): string {
  if (!isWildcardHost(host)) return host;
  return host.includes(':') && !host.includes('.') ? '::1' : '127.0.0.1';
}

/** Where clients on other machines reach the server, if the machine has an address. */
export const advertisedHostOf = (host: string, machineAddress: string | undefined): string =>
  isWildcardHost(host) ? (machineAddress ?? localHostOf(host)) : host;

/** `host:port` as in a URL, with an IPv6 address in brackets. */
export const joinHostPort = (host: string, port: number): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** The host of `host[:port]`, without brackets. Undefined if the text is anything else. */
export function parseHost(authority: string): string | undefined {
  const match = /^(?:\[([\da-f:.]+)\]|([\w.-]*))(?::\d{1,5})?$/i.exec(authority);
  return match?.[1] ?? match?.[2];
}
