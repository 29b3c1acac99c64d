/**
 * Refuses requests for a host in a connection that was opened for one of another listener (421, RFC 9110): browsers share connections among all names of a certificate. They try
 * again with a new one. Pure.
 */
import type { TlsService } from '../../../networking/proxy/routing-table.js';
import { hostKey } from './request-rules.js';

export interface ScopeRules {
  readonly lines: readonly string[];
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** Of an Ingress. */
const UNSCOPED = '-';

/** Stands behind the lines that find the host. Nothing where all belongs together. */
export function scopeRules(listener: string, { names, hosts }: TlsService): ScopeRules {
  const isGuarded = names.some(({ clients, requested }) => (clients ?? requested) !== undefined); // Nobody gets there by another name.
  if (!isGuarded && new Set(hosts.flatMap(({ scope }) => scope ?? [])).size < 2) return { lines: [], maps: new Map() };
  const file = (name: string) => `${listener}.scope-${name}.map`;
  const [exact, below, any] = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  for (const { name, scope = UNSCOPED, clients, requested } of names.toSorted(
    (a, b) => b.name.length - a.name.length,
  )) {
    if (name === '') continue;
    if (!name.startsWith('*.')) exact.set(name, scope);
    // HAProxy asks for a certificate only where the wildcard stands for one label, so a deeper name must not get its scope.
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
