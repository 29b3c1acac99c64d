/** Resolves the type names that `troupe store move` and `troupe shards set` accept. */

/** Events of both API groups are stored as one type. */
const EVENTS_ALIAS = 'events.events.k8s.io';

/** Accepts a plural resource name. Throws if it needs its group to be unambiguous. */
export function findType(name: string, types: readonly string[]): string | undefined {
  const wanted = name === EVENTS_ALIAS ? 'events' : name;
  if (types.includes(wanted)) return wanted;
  const matches = [...new Set(types)].filter((type) => type.startsWith(`${wanted}.`));
  if (matches.length > 1) throw new Error(`${name} is ambiguous: use one of ${matches.sort().join(', ')}`);
  return matches[0];
}
