/** Bounds what one Ingress adds to the proxy's configuration, in which each path repeats its annotations and users. */
import { NGINX_PREFIX } from '../../schemas/messages/ingress-feeds.js';
import { type IngressSources, type OwnIngress, secretOf } from './ingress-sources.js';

/** Enough for 100 paths that each allow 4,000 address ranges. */
const CHARS_MAX = 8_000_000;

/** An Ingress that is too large keeps its paths, closed, so that their requests reach no other Ingress. */
export function closeIfOversized(sources: IngressSources, ingress: OwnIngress): OwnIngress {
  const { annotations = {}, rules = [], settings } = ingress;
  const paths = rules.reduce((sum, { http }) => sum + (http?.paths.length ?? 1), 0);
  const sizes = Object.entries(annotations).map(([name, value]) => {
    const secret = name === 'auth-secret' ? secretOf(sources, ingress, value.trim()) : undefined;
    return { name, chars: (typeof secret === 'object' ? JSON.stringify(secret.users) : value).length };
  });
  if (paths * sizes.reduce((sum, { chars }) => sum + chars, 0) <= CHARS_MAX) return ingress;
  const { name } = sizes.reduce((a, b) => (b.chars > a.chars ? b : a));
  const problem = { name: NGINX_PREFIX + name, reason: `is too large for ${paths} paths`, closes: 'ingress' } as const;
  return { ...ingress, settings: { ...settings, cors: undefined, problems: [...settings.problems, problem] } };
}
