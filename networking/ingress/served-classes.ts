/** Determines which IngressClasses Troupe's ingress proxy serves. */
import type { IngressClassItem } from '../../schemas/messages/ingress-feeds.js';

/**
 * Returns the class names. Includes '' if the newest default class is Troupe's, so that Ingresses without a class,
 * which were created before that default, are served too.
 */
export function servedClasses(classes: Iterable<readonly [string, IngressClassItem]>): ReadonlySet<string> {
  const all = [...classes];
  const own = all.filter(([, { isOurs }]) => isOurs).map(([name]) => name);
  const marked = all.flatMap(([name, { defaultSince }]) => (defaultSince ? [{ name, since: defaultSince }] : []));
  const [newest] = marked.sort((a, b) =>
    a.since === b.since ? (a.name < b.name ? -1 : 1) : a.since > b.since ? -1 : 1,
  );
  return new Set(newest && own.includes(newest.name) ? [...own, ''] : own);
}
