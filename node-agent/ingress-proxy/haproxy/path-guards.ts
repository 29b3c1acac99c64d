/**
 * On a host whose paths have different access rules, a backend could interpret a path as a guarded one although the
 * proxy routed it elsewhere: `/ADMIN`, `/admin;x`, `/admin/../x`. This generates the data that lua/paths.lua uses to
 * reject such requests.
 */
import { hash } from 'node:crypto';
import type { VirtualHost, ProxyListener } from '../../../networking/proxy/routing-table.js';
import { guardOf } from '../../../networking/proxy/guarded-rules.js';
import { linesText } from './proxy-files.js';
import { costText } from './pattern-conditions.js';

export interface PathGuards {
  /** The hosts whose requests are checked. */
  readonly hosts: ReadonlySet<VirtualHost>;
  /** Empty without such hosts. The name depends on the content, so a change reloads HAProxy. */
  readonly scripts: ReadonlyMap<string, string>;
}

export function pathGuards(listeners: readonly ProxyListener[]): PathGuards {
  const all = listeners.flatMap(({ serves }) => (serves.protocol === 'TCP' ? [] : serves.hosts));
  const hosts = new Set(all.filter(({ rules }) => new Set(rules.map(guardOf)).size > 1));
  const text = linesText([...new Set(Array.from(hosts, registration))]);
  return { hosts, scripts: new Map(hosts.size > 0 ? [[`guards-${hash('sha256', text).slice(0, 16)}.lua`, text]] : []) };
}

function registration({ rules }: VirtualHost): string {
  const guards = rules.map(guardOf);
  const entries = rules.map(({ id, path: { kind, value, ignoresCase = false } }, index) => {
    const guard = guards[index] === undefined ? 'nil' : guards.indexOf(guards[index]);
    return `{ id = ${luaString(id)}, kind = ${luaString(kind)}, value = ${luaString(value)}, ignores_case = ${ignoresCase}, guard = ${guard}${kind === 'regex' ? `, cost = '${costText(value)}'` : ''} }`;
  });
  return `register_guarded_host({ ${entries.join(', ')} })`;
}

/** For printable ASCII. */
const luaString = (text: string): string =>
  `'${text.replaceAll(/[^\w./-]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)}'`;
