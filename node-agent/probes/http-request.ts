/** Builds the HTTP request of an httpGet probe or hook, as the kubelet does. Pure. */
import { KUBERNETES_MINOR } from '../../schemas/kubernetes-version.js';
import type { Container } from '../../schemas/meta/object.js';
import type { HttpProbeRequest } from './probe-transport.js';

export type HttpGet = NonNullable<NonNullable<Container['readinessProbe']>['httpGet']>;

/** Resolves a port number or name. Throws if the container has no port of that name. */
export function portOf(port: number | string, container: Container): number {
  if (typeof port === 'number') return port;
  const named = container.ports?.find(({ name }) => name === port);
  if (!named) throw new Error(`port "${port}" not found`);
  return named.containerPort;
}

/** `purpose` becomes part of the User-Agent. Throws if `portOf` does. */
export function httpRequest(
  get: HttpGet,
  container: Container,
  podIP: string,
  timeoutMs: number,
  purpose: 'probe' | 'lifecycle',
): HttpProbeRequest {
  return {
    scheme: get.scheme === 'HTTPS' ? 'https' : 'http',
    host: get.host || podIP,
    port: portOf(get.port, container),
    path: requestPath(get.path ?? ''),
    headers: headersOf(get, purpose),
    timeoutMs,
  };
}

/** An empty User-Agent or Accept value suppresses that header. */
function headersOf({ httpHeaders = [] }: HttpGet, purpose: string): [string, string][] {
  const given = httpHeaders.map(({ name, value }): [string, string] => [canonical(name), value]);
  const first = (wanted: string) => given.find(([name]) => name === wanted)?.[1];
  const own: [string, string][] = [
    ['User-Agent', `kube-${purpose}/1.${KUBERNETES_MINOR}`],
    ['Accept', '*/*'],
  ];
  const left = given.filter(([name]) => own.every(([ours]) => name !== ours || first(name) !== ''));
  return [...left, ...own.filter(([name]) => first(name) === undefined)];
}

/** Canonicalizes a header name: `x-my-header` becomes `X-My-Header`. Invalid names are left unchanged. */
function canonical(name: string): string {
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) return name;
  return name.toLowerCase().replace(/(^|-)[a-z]/g, (start) => start.toUpperCase());
}

const BROKEN = /%(?![\da-f]{2})/i;
/** Matches paths that need no escaping. */
const VALID_PATH = /^[\w.~!$&'()*+,;=:@[\]/%-]*$/;
const ESCAPED = /[^\w.~$&+,/:;=@-]/gu;

/**
 * Returns the path and query, escaped where necessary. Text that does not parse as a URL is escaped as a literal path,
 * including any question mark.
 */
function requestPath(text: string): string {
  const [address = '', ...fragment] = text.split('#');
  const local = address.replace(/^[a-z][a-z\d+.-]*:(?=\/)/i, '').replace(/^\/\/[^/?]*/, '');
  const [path = '', ...query] = local.split('?');
  if (hasControls(text) || BROKEN.test(path) || BROKEN.test(fragment.join('#')))
    return withLeadingSlash(percentEncode(text));
  const search = query.length > 0 ? `?${query.join('?').replaceAll(' ', '%20')}` : '';
  return withLeadingSlash(VALID_PATH.test(path) ? path : percentEncode(percentDecode(path))) + search;
}

const withLeadingSlash = (path: string): string => (path.startsWith('/') ? path : `/${path}`);

const hasControls = (text: string): boolean => Buffer.from(text).some((byte) => byte < 0x20 || byte === 0x7f);

/** Decodes to bytes, because percent-escapes need not be valid UTF-8. */
const percentDecode = (path: string): Buffer =>
  Buffer.concat(
    path
      .split(/(%[\da-f]{2})/i)
      .map((part, i) => (i % 2 === 1 ? Buffer.from(part.slice(1), 'hex') : Buffer.from(part))),
  );

const percentEncode = (path: string | Buffer): string =>
  Buffer.from(path)
    .toString('latin1')
    .replace(ESCAPED, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);
