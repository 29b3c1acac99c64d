/** A selector is a name, or a pattern with `*` from whose matches one is picked at random. */
import { StatusError } from '../../schemas/errors.js';

export const isGlob = (select: string): boolean => select.includes('*');

/** Picks a random match. Throws a 404 StatusError if there is none. */
export function pick(candidates: readonly string[], select: string, what: string, random: { next(): number }): string {
  const matching = candidates.filter((name) => matches(select, name)).sort();
  const chosen = matching[Math.floor(random.next() * matching.length)];
  if (chosen !== undefined) return chosen;
  const availableText = candidates.length === 0 ? 'there are none' : `choose from ${shown(candidates)}`;
  throw new StatusError(404, 'NotFound', `no ${what} matches ${select}: ${availableText}`);
}

/** Like `pick`. Without a selector, it returns the only candidate, and throws a 409 StatusError if there are several. */
export function pickOrOnly(
  candidates: readonly string[],
  select: string | undefined,
  what: string,
  random: { next(): number },
): string {
  if (select !== undefined || candidates.length < 2) return pick(candidates, select ?? '*', what, random);
  throw new StatusError(409, 'Conflict', `name the ${what}: choose from ${shown(candidates)}, or '*' for a random one`);
}

/** Takes linear time. A regular expression would backtrack on a pattern with many wildcards. */
export function matches(select: string, name: string): boolean {
  const [first = '', ...others] = select.split('*');
  const last = others.pop();
  if (last === undefined) return name === select;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of others) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.length - last.length >= at && name.endsWith(last);
}

function shown(names: readonly string[]): string {
  const max = 10;
  const distinct = [...new Set(names)].sort();
  const more = distinct.length > max ? ` and ${distinct.length - max} more` : '';
  return `${distinct.slice(0, max).join(', ')}${more}`;
}
