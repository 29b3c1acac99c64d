/** Splits the text of the filter box into selectors and search words. */
import type { WindowQuery } from '../../data/use-window.js';

/** A word may contain `key in (a, b)`. */
const TERM = /(?:\s+(?:in|notin)\s*\([^)]*\)|\S)+/g;
const FIELD = /^(metadata|spec|status|involvedObject)\.[\w.]+!?=/;
const LABEL = /^![\w./-]|^[\w./,-]+(!?=|\s+(in|notin)\s*\()/;

export function parseFilter(text: string): Required<Pick<WindowQuery, 'search' | 'labelSelector' | 'fieldSelector'>> {
  const kindOf = (term: string) => (FIELD.test(term) ? 'fields' : LABEL.test(term) ? 'labels' : 'words');
  const { fields = [], labels = [], words = [] } = Object.groupBy(text.match(TERM) ?? [], kindOf);
  const toSelector = (terms: string[]): string => terms.map((term) => term.replace(/,$/, '')).join(',');
  return { search: words.join(' '), labelSelector: toSelector(labels), fieldSelector: toSelector(fields) };
}
