/** A selector is a name, or a pattern with `*` from whose matches one is picked at random. */
import { ChaosError } from './chaos-error.js';

export const isGlob = (select: string): boolean => select.includes('*');

/** Picks a random match. Throws ChaosError if there is none. */
export function pick(candidates: readonly string[], select: string, what: string, random: { next(): number }): string {
  const matching = candidates.filter((name) => matches(select, name)).sort();
  const chosen = matching[Math.floor(random.next() * matching.length)];
  if (chosen !== undefined) return chosen;
  const availableText = candidates.length === 0 ? 'there are none' : `choose from ${shown(candidates)}`;
  throw new ChaosError(`no ${what} matches ${select}: ${availableText}`);
}

function matches(select: string, name: string): boolean {
  const pattern = select.split('*').map((part) => part.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`));
  return new RegExp(`^${pattern.join('.*')}$`).test(name);
}

function shown(names: readonly string[]): string {
  const max = 10;
  const more = names.length > max ? ` and ${names.length - max} more` : '';
  return `${[...names].sort().slice(0, max).join(', ')}${more}`;
}
