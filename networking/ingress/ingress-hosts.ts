/** Merges the paths of all Ingresses by host. If two Ingresses specify the same path, the older one serves it. */
import type { VirtualHost, PathMatch, ProxyRule } from '../proxy/routing-table.js';
import { isHostName } from '../proxy/safe-strings.js';
import { CLOSED, failClosed, guardOf } from '../proxy/guarded-rules.js';
import { isGuarded } from './annotations/ingress-settings.js';
import type { HostPolicies } from './host-policies.js';
import { withCanary } from './ingress-canary.js';
import { toPathMatch, guardedPath, type IngressPath } from './ingress-paths.js';
import { appRootRule, ruleOf } from './ingress-rule.js';
import { hostNamesOf, type IngressDraft, type OwnIngress, wwwAliasesOf } from './ingress-sources.js';

interface PathRules {
  /** The path before `guardedPath` widened it. It identifies the entry and decides its precedence. */
  readonly path: PathMatch;
  /** A canary adds rules that also match headers or cookies. The last one matches the path alone. */
  readonly rules: readonly ProxyRule[];
}

/** Keyed by `keyOf(path)`. */
type HostRules = Map<string, PathRules>;

const ROOT = { kind: 'prefix', value: '/' } as const;
const keyOf = ({ kind, value }: PathMatch): string => `${kind} ${value}`;
const idOf = ({ key }: OwnIngress): string => key.replace('/', '.');

export function hostsOf(draft: IngressDraft, ingresses: readonly OwnIngress[], policies: HostPolicies): VirtualHost[] {
  const hosts = new Map<string, HostRules>([['', new Map()]]);
  const mains = ingresses.filter(({ settings }) => !settings.canary);
  for (const ingress of mains) addPaths(draft, hosts, ingress, policies);
  for (const ingress of ingresses) if (ingress.settings.canary) addCanary(draft, hosts, ingress, policies);
  addDefaultBackends(draft, hosts, mains, policies);
  for (const ingress of mains) addHostRedirects(draft, hosts, ingress, policies);
  const all = Array.from(hosts, ([name, paths]): VirtualHost => {
    const scope = policies.of(name).clientCertificate?.scope;
    return {
      name,
      ...(name.startsWith('*') && { labels: 'one' }),
      ...(scope && { scope }),
      rules: [...paths.values()].sort(byPrecedence).flatMap(({ rules }) => rules),
    };
  });
  return [...all, ...wwwHosts(hosts, mains)];
}

/** Exact paths first, then the longest. Among equally long ones, guarded paths come first. */
function byPrecedence(a: PathRules, b: PathRules): number {
  const exact = ({ rules }: PathRules) => Number(rules[0]!.path.kind === 'exact');
  const guarded = ({ rules }: PathRules) => Number(guardOf(rules[0]!) !== undefined);
  return exact(b) - exact(a) || b.path.value.length - a.path.value.length || guarded(b) - guarded(a);
}

function addPaths(draft: IngressDraft, hosts: Map<string, HostRules>, ingress: OwnIngress, policies: HostPolicies) {
  const { settings } = ingress;
  for (const [index, { host = '', http }] of (ingress.rules ?? []).entries()) {
    if (host && !isHostName(host)) {
      draft.warn(ingress, 'HostRefused', `${JSON.stringify(host)} is not a valid host name`);
      continue;
    }
    const paths: HostRules = hosts.get(host) ?? new Map();
    hosts.set(host, paths);
    for (const [position, written] of (http?.paths ?? []).entries()) {
      const id = `${idOf(ingress)}.${index}.${position}`;
      const path = toPathMatch(written, settings.route.isRegex);
      if (typeof path === 'string') {
        rejectPath(draft, paths, ingress, { id, written, reason: path });
        continue;
      }
      const matched = isGuarded(settings) ? guardedPath(path, written, policies.of(host).hasRegex) : path;
      const rule = ruleOf(draft, { ingress, host, policies, id, path: matched, written }, written.backend);
      addRule(draft, paths, host, ingress, { path, rules: [rule] });
    }
  }
}

function rejectPath(
  draft: IngressDraft,
  paths: HostRules,
  ingress: OwnIngress,
  { id, written, reason }: { readonly id: string; readonly written: IngressPath; readonly reason: string },
): void {
  draft.warn(ingress, 'PathRefused', `path ${JSON.stringify(written.path?.slice(0, 100))} ${reason}`);
  if (!isGuarded(ingress.settings)) return;
  const path = { kind: 'regex', value: written.path ?? '/' } as const;
  paths.set(id, { path, rules: failClosed({ id, source: `Ingress/${ingress.key}`, path, action: CLOSED }, false) });
}

function addRule(draft: IngressDraft, paths: HostRules, host: string, ingress: OwnIngress, entry: PathRules): void {
  const holder = paths.get(keyOf(entry.path))?.rules[0];
  if (holder) {
    draft.warn(ingress, 'PathTaken', `${host || '*'}${entry.path.value} is already served by ${holder.source}`);
    return;
  }
  paths.set(keyOf(entry.path), entry);
  const { appRoot } = ingress.settings.route;
  const root = appRoot && appRootRule(entry.rules[0]!, appRoot);
  if (root && !paths.has(keyOf(root.path))) paths.set(keyOf(root.path), { path: root.path, rules: [root] });
}

function addCanary(draft: IngressDraft, hosts: Map<string, HostRules>, ingress: OwnIngress, policies: HostPolicies) {
  const own = new Map<string, HostRules>();
  addPaths(draft, own, ingress, policies);
  for (const [host, canaries] of own)
    for (const [key, { path, rules }] of canaries) {
      const [main, canary] = [hosts.get(host)?.get(key)?.rules.at(-1), rules[0]!];
      const where = `${host || '*'}${path.value}`;
      if (!main) {
        draft.warn(ingress, 'CanaryAlone', `the canary has no main Ingress: no other Ingress serves ${where}`);
      } else if (guardOf(canary) !== undefined && guardOf(main) === undefined) {
        const reason = `the canary receives no requests for ${where}: it has access rules, but only those of ${main.source} would apply, and it has none`;
        draft.warn(ingress, 'CanaryRefused', reason);
      } else hosts.get(host)!.set(key, { path, rules: withCanary(main, canary, ingress.settings.canary!) });
    }
}

/**
 * A default backend receives the unmatched requests for the hosts of its own Ingress only. Requests for hosts that no
 * Ingress names also go to a default backend, preferably that of an Ingress without rules.
 */
function addDefaultBackends(
  draft: IngressDraft,
  hosts: Map<string, HostRules>,
  ingresses: readonly OwnIngress[],
  policies: HostPolicies,
): void {
  const candidates = ingresses.filter(({ defaultBackend }) => defaultBackend);
  const add = (ingress: OwnIngress, host: string) => {
    const paths = hosts.get(host);
    if (!paths || paths.has(keyOf(ROOT))) return;
    const id = `${idOf(ingress)}.default.${host || '-'}`;
    const source = { ingress, host, policies, id, path: ROOT, written: { path: '/' } };
    paths.set(keyOf(ROOT), { path: ROOT, rules: [ruleOf(draft, source, ingress.defaultBackend!)] });
  };
  for (const ingress of candidates) for (const host of hostNamesOf(ingress)) add(ingress, host);
  const catchAll = candidates.find(({ rules }) => !rules) ?? candidates[0];
  if (catchAll) add(catchAll, '');
}

/** A redirect needs no backend, so it also applies to a host without paths, for the requests that nothing else serves. */
function addHostRedirects(
  draft: IngressDraft,
  hosts: Map<string, HostRules>,
  ingress: OwnIngress,
  policies: HostPolicies,
): void {
  if (!ingress.settings.route.redirect || ingress.defaultBackend) return;
  for (const [index, { host = '', http }] of (ingress.rules ?? []).entries()) {
    const paths = hosts.get(host);
    if (http || !paths) continue;
    const context = { ingress, host, policies, id: `${idOf(ingress)}.${index}.0`, path: ROOT, written: { path: '/' } };
    addRule(draft, paths, host, ingress, { path: ROOT, rules: [ruleOf(draft, context, {})] });
  }
}

/** Redirects `www.a.example` to `a.example`, or the reverse, unless an Ingress serves that name. */
function wwwHosts(hosts: ReadonlyMap<string, HostRules>, ingresses: readonly OwnIngress[]): VirtualHost[] {
  const pairs = ingresses.flatMap(wwwAliasesOf).filter(([alias]) => !hosts.has(alias));
  return Array.from(new Map(pairs), ([name, host]) => ({
    name,
    rules: [],
    otherwise: { kind: 'redirect', status: 308, host },
  }));
}
