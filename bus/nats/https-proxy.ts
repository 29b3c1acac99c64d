/** Interprets `HTTPS_PROXY` and `NO_PROXY`. Pure. */
import { BlockList, isIP } from 'node:net';

/** The values of the two variables. They may contain a password. */
export interface ProxyVariables {
  readonly httpsProxy: string;
  readonly noProxy: string;
}

export interface Endpoint {
  /** A DNS name, or an IP address without brackets. */
  readonly hostname: string;
  readonly port: number;
}

export interface HttpsProxy extends Endpoint {
  /** Whether the connection to the proxy itself uses TLS. */
  readonly isTls: boolean;
  /** The value of the `Proxy-Authorization` header. */
  readonly authorization: string | undefined;
}

export const formatEndpoint = ({ hostname, port }: Endpoint): string =>
  `${hostname.includes(':') ? `[${hostname}]` : hostname}:${port}`;

export const endpointOf = ({ hostname, port, protocol }: URL): Endpoint => ({
  hostname: hostname.replace(/^\[(.*)\]$/, '$1'),
  port: Number(port) || (protocol === 'http:' ? 80 : 443),
});

/** Undefined if no proxy is set. The uppercase names take precedence, as in Go. */
export function proxyVariablesOf(
  environment: Readonly<Record<string, string | undefined>>,
): ProxyVariables | undefined {
  const httpsProxy = environment['HTTPS_PROXY'] || environment['https_proxy'];
  return httpsProxy ? { httpsProxy, noProxy: environment['NO_PROXY'] || environment['no_proxy'] || '' } : undefined;
}

/** Returns undefined for a direct connection. Throws one line, without the password, if the proxy's URL is invalid. */
export function chooseProxy(variables: ProxyVariables | undefined, target: Endpoint): HttpsProxy | undefined {
  if (!variables) return undefined;
  const entries = variables.noProxy.toLowerCase().split(/[\s,]+/);
  return entries.some((entry) => matches(entry, target)) ? undefined : parseProxy(variables.httpsProxy);
}

/** Throws one line, without the password. */
export function parseProxy(text: string): HttpsProxy {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  const user = url && decode(`${url.username}:${url.password}`);
  // An unescaped `/`, `?` or `#` in the password would turn the user name into the host.
  const hasOnlyHost = url?.pathname === '/' && url.search === '' && url.hash === '';
  if (!hasOnlyHost || !['http:', 'https:'].includes(url.protocol) || typeof user !== 'string')
    throw new Error(
      'HTTPS_PROXY is not a valid proxy URL: use http://[USER:PASSWORD@]HOST:PORT, and percent-encode special characters in the password',
    );
  const authorization = user === ':' ? undefined : `Basic ${Buffer.from(user).toString('base64')}`;
  return { ...endpointOf(url), isTls: url.protocol === 'https:', authorization };
}

function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

/** An entry is `*`, a CIDR, or an IP address or a domain with an optional port. Invalid entries match nothing. */
function matches(entry: string, { hostname, port }: Endpoint): boolean {
  if (entry === '*') return true;
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isInSubnet(hostname, network, Number(bits));
  const [, bracketed, plain, only] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  if (name === '' || (only !== undefined && Number(only) !== port)) return false;
  if (isIP(hostname)) return name === hostname;
  const suffix = name.replace(/^\*?\.?/, '.');
  return name === hostname || hostname.endsWith(suffix);
}

function isInSubnet(address: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || isIP(address) !== version || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const subnet = new BlockList();
  subnet.addSubnet(network, bits, family);
  return subnet.check(address, family);
}
