/** Hostnames of listeners and routes. `*.example` matches any number of labels, and '' matches every name. */

/** Returns the intersection of two hostnames, or undefined if they are disjoint. */
export function common(a: string, b: string): string | undefined {
  if (a === b || b === '' || isBelow(a, b)) return a;
  return a === '' || isBelow(b, a) ? b : undefined;
}

const isBelow = (name: string, wildcard: string): boolean =>
  wildcard.startsWith('*.') && name.endsWith(wildcard.slice(1));

/** Returns the name followed by every wildcard that matches it, most specific first. */
export function takersOf(name: string): string[] {
  const labels = name.replace(/^\*\./, '').split('.');
  const wildcards = labels.map((_, i) => `*.${labels.slice(i).join('.')}`).slice(1);
  return name === '' ? [''] : [name, ...wildcards, ''];
}
