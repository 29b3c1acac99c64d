/** Splits the requests for a path between an Ingress and its canary: by header, then by cookie, then by weight. */
import type { EdgeValueMatch } from '../proxy/edge-filters.js';
import type { EdgeAction, EdgeRule } from '../proxy/edge-table.js';
import type { CanarySettings } from './annotations/canary-settings.js';

export function withCanary(main: EdgeRule, canary: EdgeRule, settings: CanarySettings): readonly EdgeRule[] {
  if (main.action.kind !== 'forward') return [main]; // A canary must not open a closed path.
  const { header, value, cookie, weight, total } = settings;
  const when = (name: string, match: Pick<EdgeRule, 'headers' | 'cookies'>, { action }: EdgeRule): EdgeRule => ({
    ...main,
    ...match,
    id: `${main.id}.${name}`,
    action,
  });
  const exact = (name: string, text: string): EdgeValueMatch[] => [{ name, kind: 'exact', value: text }];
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
    { ...main, action: weight > 0 ? shared(main.action, canary.action, weight, total) : main.action },
  ];
}

function shared(main: EdgeAction, canary: EdgeAction, weight: number, total: number): EdgeAction {
  if (main.kind !== 'forward' || canary.kind !== 'forward') return main;
  const weighed = (action: typeof main, share: number) =>
    action.targets.map((target) => ({ ...target, weight: share }));
  return { kind: 'forward', targets: [...weighed(main, total - weight), ...weighed(canary, weight)] };
}
