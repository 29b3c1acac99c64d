import { type GoUrl, parseUrl } from '../../../../schemas/go/url.js';

/** Earlier versions stored webhook URLs that only JavaScript's parser accepts. Those webhooks must stay reachable. */
export function parseStoredUrl(text: string): GoUrl {
  const url = parseUrl(text);
  if (typeof url !== 'string') return url;
  const normalized = URL.parse(text)?.href.replace(/%(?![\da-f]{2})/gi, '%25');
  const lenient = normalized === undefined ? url : parseUrl(normalized);
  if (typeof lenient === 'string') throw new Error(url);
  return lenient;
}
