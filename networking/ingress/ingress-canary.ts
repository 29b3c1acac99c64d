/** Splits the requests for a path between an Ingress and its canary: by header, then by cookie, then by weight. */
import type { ProxyValueMatch } from '../proxy/proxy-filters.js';
import type { ProxyAction, ProxyRule } from '../proxy/routing-table.js';
import type { CanarySettings } from './annotations/canary-settings.js';

export function withCanary(main: ProxyRule, canary: ProxyRule, settings: CanarySettings): readonly ProxyRule[] {
  if (main.action.kind !== 'forward') return [main]; // A canary must not open a closed path.
  const { header, value, cookie, weight, total } = settings;
  const when = (name: string, match: Pick<ProxyRule, 'headers' | 'cookies'>, { action }: ProxyRule): ProxyRule => ({
    ...main,
    ...match,
    id: `${main.id}.${name}`,
    action,
  });
  const exact = (name: string, text: string): ProxyValueMatch[] => [{ name, kind: 'exact', value: text }];
  return [
    ...(header && value ? [when('header', { headers: [{ name: header, ...value }] }, canary)] : []),
    ...(header && !value
      ? [
          when('header', { headers: exact(header, 'always') }, canary),
          when('no-header', { headers: exact(header, 'never') }, main),
        ]
      : []),
    ...(cookie
      ? [
          when('cookie', { cookies: exact(cookie, 'always') }, canary),
          when('no-cookie', { cookies: exact(cookie, 'never') }, main),
        ]
      : []),
    { ...main, action: weight > 0 ? splitTraffic(main.action, canary.action, weight, total) : main.action },
  ];
}

function splitTraffic(main: ProxyAction, canary: ProxyAction, weight: number, total: number): ProxyAction {
  if (main.kind !== 'forward' || canary.kind !== 'forward') return main;
  const weighed = (action: typeof main, share: number) =>
    action.targets.map((target) => ({ ...target, weight: share }));
  return { kind: 'forward', targets: [...weighed(main, total - weight), ...weighed(canary, weight)] };
}
