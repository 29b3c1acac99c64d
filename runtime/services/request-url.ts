/** The parts of a configured URL that a request needs, read as Go's HTTP client reads them. */
import { domainToASCII } from 'node:url';
import { parseStoredUrl } from '../../migrations/readers/runtime/services/stored-url.js';

export interface RequestUrl {
  readonly scheme: string;
  /** An ASCII name, or an IP address without brackets. */
  readonly hostname: string;
  readonly port: number;
  /** The value of the Host header, which leaves out the default port. */
  readonly host: string;
  /** The escaped path and query. */
  readonly target: string;
}

/** Throws an Error if the URL is malformed or has no host. */
export function parseRequestUrl(text: string): RequestUrl {
  const { scheme, hostname: name, port, escapedPath, rawQuery } = parseStoredUrl(text);
  const hostname = /[^ -~]/.test(name) ? domainToASCII(name) : name;
  if (hostname === '') throw new Error('http: no Host in request URL');
  const host = hostname.includes(':') ? `[${hostname.replace(/%.*/, '')}]` : hostname;
  const query = rawQuery.toWellFormed().replace(/[^!-~]+/g, encodeURIComponent);
  const defaultPort = scheme === 'http' ? 80 : 443;
  return {
    scheme,
    hostname,
    port: Number(port || defaultPort),
    host: port && Number(port) !== defaultPort ? `${host}:${port}` : host,
    target: `${escapedPath || '/'}${query && `?${query}`}`,
  };
}
