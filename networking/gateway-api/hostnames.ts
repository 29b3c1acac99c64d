/** Hostnames of listeners and routes, where `*.example` stands for any number of labels, and '' for any name. Pure. */

/** What both take; undefined where that is nothing. */
export function common(a: string, b: string): string | undefined {
  if (a === b || b === '' || isBelow(a, b)) return a;
  return a === '' || isBelow(b, a) ? b : undefined;
}

const isBelow = (name: string, wildcard: string): boolean =>
  wildcard.startsWith('*.') && name.endsWith(wildcard.slice(1));

/** The name, then all that take it, too: the closest first. */
export function takersOf(name: string): string[] {
  const labels = name.replace(/^\*\./, '').split('.');
  const wildcards = labels.map((_, i) => `*.${labels.slice(i).join('.')}`).slice(1);
  return name === '' ? [''] : [name, ...wildcards, ''];
}
