/** The classes of Ingresses that the edge serves. Pure. */
import type { IngressClassItem } from '../../schemas/messages/edge-feeds.js';

/** Their names, and '' where an Ingress that names none is of the newest default class, and that is ours: it was there before the class. */
export function servedClasses(classes: Iterable<readonly [string, IngressClassItem]>): ReadonlySet<string> {
  const all = [...classes];
  const own = all.filter(([, { isOurs }]) => isOurs).map(([name]) => name);
  const marked = all.flatMap(([name, { defaultSince }]) => (defaultSince ? [{ name, since: defaultSince }] : []));
  const [newest] = marked.sort((a, b) =>
    a.since === b.since ? (a.name < b.name ? -1 : 1) : a.since > b.since ? -1 : 1,
  );
  return new Set(newest && own.includes(newest.name) ? [...own, ''] : own);
}
