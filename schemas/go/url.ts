/**
 * URLs as Go's `net/url` parses them. JavaScript's `URL` follows browsers instead: it trims white space, reads
 * `https:host` and `https:\\host` as `https://host`, rewrites hosts such as `0x7f.1`, and refuses IPv6 zones.
 */
import { parseAddr } from './netip.js';
import { escapeError, normalizeEscapes, unescapeText } from './url-escapes.js';
import { quoted } from './quote.js';

/** The parts are as they were written, escapes included, except that the scheme is in lower case. */
interface UrlParts {
  readonly scheme: string;
  /** What follows the scheme if it does not start with a slash, as in `mailto:a@b`. */
  readonly opaque: string;
  readonly user: string | undefined;
  /** Undefined if there is no `//`. */
  readonly host: string | undefined;
  readonly path: string;
  /** Undefined if there is no `?`. */
  readonly query: string | undefined;
  readonly fragment: string;
}

export class GoUrl {
  constructor(private readonly parts: UrlParts) {}

  get scheme(): string {
    return this.parts.scheme;
  }

  /** `name` or `name:password`, escaped; undefined if there is no `@`. */
  get user(): string | undefined {
    const { user } = this.parts;
    if (user === undefined) return undefined;
    const [name, password] = cut(user, ':');
    return normalizeEscapes(name, 'user') + (password === undefined ? '' : `:${normalizeEscapes(password, 'user')}`);
  }

  /** With the port, and with the brackets of an IPv6 address. */
  get host(): string {
    return unescapeText(this.parts.host ?? '');
  }

  /** Without the port and the brackets. */
  get hostname(): string {
    return this.host.replace(/:\d*$/, '').replace(/^\[(.*)\]$/s, '$1');
  }

  /** Any number of digits, or empty. */
  get port(): string {
    return /:(\d*)$/.exec(this.host)?.[1] ?? '';
  }

  /** The path as it was written, unless it has a character that must be escaped. */
  get escapedPath(): string {
    const { path } = this.parts;
    return /^[\w\-.~!$&'()*+,;=:@[\]/%]*$/.test(path) ? path : normalizeEscapes(path, 'path');
  }

  get rawQuery(): string {
    return this.parts.query ?? '';
  }

  get fragment(): string {
    return unescapeText(this.parts.fragment);
  }

  toString(): string {
    const { scheme, opaque, query, fragment } = this.parts;
    const isPlain = /^[\w\-.~!$&'()*+,;=:@[\]/%?]*$/.test(fragment);
    const hash = fragment && `#${isPlain ? fragment : normalizeEscapes(fragment, 'fragment')}`;
    return `${scheme && `${scheme}:`}${opaque || this.#hierarchy()}${query === undefined ? '' : `?${query}`}${hash}`;
  }

  #hierarchy(): string {
    const { scheme, host } = this.parts;
    const { user, escapedPath: path } = this;
    const authority = `${user === undefined ? '' : `${user}@`}${normalizeEscapes(host ?? '', 'host')}`;
    if (authority !== '' || (scheme !== '' && host !== undefined && path !== '')) return `//${authority}${path}`;
    // A colon in the first segment would be read as the end of a scheme.
    return scheme === '' && /^[^/]*:/.test(path) ? `./${path}` : path;
  }
}

/** Splits at the first separator. */
function cut(text: string, separator: string): [before: string, after: string | undefined] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** `url.Parse`: the URL, or Go's error message. */
export function parseUrl(text: string): GoUrl | string {
  const [main, fragment = ''] = cut(text, '#');
  const parts = splitUrl(main, false);
  if (typeof parts === 'string') return `parse ${quoted(main)}: ${parts}`;
  const error = escapeError(fragment);
  return error ? `parse ${quoted(text)}: ${error}` : new GoUrl({ ...parts, fragment });
}

/** The error of `url.ParseRequestURI`, which takes an absolute URL or an absolute path; undefined if there is none. */
export function requestUriError(text: string): string | undefined {
  const parts = text === '' ? 'empty url' : splitUrl(text, true);
  return typeof parts === 'string' ? `parse ${quoted(text)}: ${parts}` : undefined;
}

function splitUrl(text: string, isRequest: boolean): UrlParts | string {
  if (/[^ -~\x80-\uffff]/.test(text)) return 'net/url: invalid control character in URL';
  if (text.startsWith(':')) return 'missing protocol scheme';
  const scheme = /^([a-z][a-z\d+.-]*):/i.exec(text)?.[1]?.toLowerCase() ?? '';
  const [rest, query] = cut(scheme ? text.slice(scheme.length + 1) : text, '?');
  const parts = { scheme, opaque: '', user: undefined, host: undefined, path: rest, query, fragment: '' };
  if (!rest.startsWith('/') && text !== '*') {
    if (scheme) return { ...parts, opaque: rest, path: '' };
    if (isRequest) return 'invalid URI for request';
    if (/^[^/]*:/.test(rest)) return 'first path segment in URL cannot contain colon';
  }
  const hasAuthority = rest.startsWith('//') && (scheme !== '' || (!isRequest && !rest.startsWith('///')));
  if (!hasAuthority) return escapeError(rest) ?? parts;
  const [authority] = cut(rest.slice(2), '/');
  const at = authority.lastIndexOf('@');
  const user = at < 0 ? undefined : authority.slice(0, at);
  const [host, path] = [authority.slice(at + 1), rest.slice(2 + authority.length)];
  return hostError(host, scheme) ?? userError(user) ?? escapeError(path) ?? { ...parts, user, host, path };
}

function userError(user = ''): string | undefined {
  if (!/^[\w\-.:~!$&'()*+,;=%@]*$/.test(user)) return 'net/url: invalid userinfo';
  const [name, password = ''] = cut(user, ':');
  return escapeError(name) ?? escapeError(password);
}

const portError = (port: string): string | undefined =>
  /^(?::\d*)?$/.test(port) ? undefined : `invalid port ${quoted(port)} after host`;

function hostError(host: string, scheme: string): string | undefined {
  if (host.includes('[')) return ipLiteralError(host);
  // Other schemes may list several hosts, as in `postgres://a:1,b:2`.
  const colon = scheme === 'http' || scheme === 'https' ? host.indexOf(':') : host.lastIndexOf(':');
  return portError(colon < 0 ? '' : host.slice(colon)) ?? escapeError(host, 'host');
}

function ipLiteralError(host: string): string | undefined {
  if (host.lastIndexOf('[') > 0) return 'invalid IP-literal';
  const close = host.lastIndexOf(']');
  if (close < 0) return "missing ']' in host";
  const literal = host.slice(1, close);
  const [plain, zone = ''] = cut(literal, '%25');
  const error = portError(host.slice(close + 1)) ?? escapeError(plain, 'host') ?? escapeError(zone, 'zone');
  if (error) return error;
  const address = parseAddr(unescapeText(literal));
  if (typeof address === 'string') return `invalid host: ${address}`;
  return plain.includes(':') ? undefined : 'invalid IP-literal';
}
