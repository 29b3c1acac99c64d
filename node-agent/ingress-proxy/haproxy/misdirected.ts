/**
 * Responds with 421 (RFC 9110) to a request whose host belongs to a different listener than the connection's server
 * name. Browsers reuse a connection for all names in its certificate, and retry with a new one after a 421.
 */
import type { TlsService } from '../../../networking/proxy/routing-table.js';
import { hostKey } from './request-rules.js';

export interface ScopeRules {
  readonly lines: readonly string[];
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** The scope of Ingress hosts. */
const UNSCOPED = '-';

/** These lines follow the host lookup. There are none if all hosts share one scope. */
export function scopeRules(listener: string, { names, hosts }: TlsService): ScopeRules {
  // Such a host must not be reachable through another name.
  const isGuarded = names.some(({ clients, requested }) => (clients ?? requested) !== undefined);
  if (!isGuarded && new Set(hosts.flatMap(({ scope }) => scope ?? [])).size < 2) return { lines: [], maps: new Map() };
  const file = (name: string) => `${listener}.scope-${name}.map`;
  const [exact, below, any] = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  for (const { name, scope = UNSCOPED, clients, requested } of names.toSorted(
    (a, b) => b.name.length - a.name.length,
  )) {
    if (name === '') continue;
    if (!name.startsWith('*.')) exact.set(name, scope);
    // HAProxy requests a client certificate only if the wildcard matches one label, so a deeper name must not get its
    // scope.
    else if ((clients ?? requested) !== undefined) below.set(name.slice('*.'.length), scope);
    else any.set(name.slice('*'.length), scope);
  }
  const ofHosts = new Map(hosts.flatMap((host) => (host.scope ? [[hostKey(host), host.scope] as const] : [])));
  const isOpen = '!{ var(txn.scope) -m found }';
  return {
    lines: [
      `http-request set-var(txn.scope) ssl_fc_sni,lower,map_str(${file('exact')})`,
      `http-request set-var(txn.scope) ssl_fc_sni,lower,field(2,.,0),map_str(${file('below')}) if ${isOpen}`,
      `http-request set-var(txn.scope) ssl_fc_sni,lower,map_end(${file('any')}) if ${isOpen}`,
      `http-request set-var(txn.scope) str(*) if ${isOpen}`,
      `http-request set-var(txn.meant) var(txn.host),map_str(${file('host')})`,
      'http-request return status 421 content-type text/plain string "This connection is for another host.\\n" hdr x-troupe-edge misdirected if { var(txn.meant) -m found } !{ var(txn.meant),strcmp(txn.scope) eq 0 }',
    ],
    maps: new Map([
      [file('exact'), exact],
      [file('below'), below],
      [file('any'), any],
      [file('host'), ofHosts],
    ]),
  };
}
