/** Hostnames of listeners and routes. `*.example` matches any number of labels, and '' matches every name. */

/** Returns the intersection of two hostnames, or undefined if they are disjoint. */
export function intersectHostnames(a: string, b: string): string | undefined {
  if (a === b || b === '' || matchesWildcard(a, b)) return a;
  return a === '' || matchesWildcard(b, a) ? b : undefined;
}

const matchesWildcard = (name: string, wildcard: string): boolean =>
  wildcard.startsWith('*.') && name.endsWith(wildcard.slice(1));

/** Returns the name followed by every wildcard that matches it, most specific first. */
export function matchingPatterns(name: string): string[] {
  const labels = name.replace(/^\*\./, '').split('.');
  const wildcards = labels.map((_, i) => `*.${labels.slice(i).join('.')}`).slice(1);
  return name === '' ? [''] : [name, ...wildcards, ''];
}
