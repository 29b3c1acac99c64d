/** Rewrites the links in proxied HTML pages. */
import { streamLimits } from '../stream-limits.js';

/** Attributes that hold one URL, by element (HTML 4.01's index of attributes, and HTML 5's). */
const ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  a: ['href'],
  area: ['href'],
  audio: ['src'],
  base: ['href'],
  blockquote: ['cite'],
  body: ['background'],
  button: ['formaction'],
  embed: ['src'],
  form: ['action'],
  frame: ['longdesc', 'src'],
  html: ['manifest'],
  iframe: ['longdesc', 'src'],
  img: ['longdesc', 'src'],
  input: ['formaction', 'src'],
  link: ['href'],
  object: ['codebase', 'data'],
  q: ['cite'],
  script: ['src'],
  source: ['src'],
  video: ['poster', 'src'],
};

const TAG = /<([a-z][a-z\d]*)(\s[^>]*)>/gi;
const ATTRIBUTE = /(\s)([a-z]+)(\s*=\s*)("[^"]*"|'[^']*'|[^\s"'>]+)/gi;

function withLink(value: string, rewrite: (link: string) => string): string {
  const quote = value.startsWith('"') ? '"' : value.startsWith("'") ? "'" : '';
  return quote + rewrite(quote ? value.slice(1, -1) : value) + quote;
}

/** Returns the page unchanged if it would grow by more than `pageBytesMax`. The client chooses the links' prefix. */
export function rewriteLinks(html: string, rewrite: (link: string) => string): string {
  let room: number = streamLimits.pageBytesMax;
  const bounded = (link: string) => {
    const rewritten = room < 0 ? link : rewrite(link);
    room -= rewritten.length - link.length;
    return rewritten;
  };
  // Stop at the last `>`. Otherwise each unclosed tag would be scanned to the end of the page.
  const end = html.lastIndexOf('>') + 1;
  const changed = html.slice(0, end).replace(TAG, (tag, element: string, attributes: string) => {
    const name = element.toLowerCase();
    const links = Object.hasOwn(ATTRIBUTES, name) ? ATTRIBUTES[name] : undefined;
    if (!links) return tag;
    const own = attributes.replace(ATTRIBUTE, (all, space: string, key: string, equals: string, value: string) =>
      links.includes(key.toLowerCase()) ? space + key + equals + withLink(value, bounded) : all,
    );
    return `<${element}${own}>`;
  });
  return room < 0 ? html : changed + html.slice(end);
}
