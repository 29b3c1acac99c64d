/** Interprets proxy URLs, and `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` as Go does. Pure. */
import { BlockList, isIP } from 'node:net';

/** The values of the variables. They may contain a password. */
export interface ProxyVariables {
  readonly httpsProxy: string;
  readonly httpProxy?: string;
  readonly noProxy: string;
}

/** A string is a kubeconfig's `proxy-url`. It applies to every target, even on the loopback address. */
export type ProxySetting = ProxyVariables | string;

type Environment = Readonly<Record<string, string | undefined>>;

export interface Endpoint {
  /** A DNS name, or an IP address without brackets. */
  readonly hostname: string;
  readonly port: number;
}

export interface ProxyServer extends Endpoint {
  readonly scheme: 'http' | 'https' | 'socks5';
  readonly login: readonly [user: string, password: string] | undefined;
  /** The name of the setting, for error messages. */
  readonly source: string;
}

const SCHEMES: Readonly<Record<string, ProxyServer['scheme']>> = {
  'http:': 'http',
  'https:': 'https',
  'socks5:': 'socks5',
  'socks5h:': 'socks5',
};
const DEFAULT_PORTS = { http: 80, https: 443, socks5: 1080 };

export const formatEndpoint = ({ hostname, port }: Endpoint): string =>
  `${hostname.includes(':') ? `[${hostname}]` : hostname}:${port}`;

export const endpointOf = ({ hostname, port, protocol }: URL): Endpoint => ({
  hostname: hostname.replace(/^\[(.*)\]$/, '$1'),
  port: Number(port) || DEFAULT_PORTS[SCHEMES[protocol] ?? 'https'],
});

export const isLoopback = ({ hostname }: Endpoint): boolean =>
  hostname === 'localhost' || isInSubnet(hostname, '127.0.0.0', 8) || isInSubnet(hostname, '::1', 128);

/** The uppercase names take precedence. */
export function readProxyVariables(environment: Environment): ProxyVariables {
  const read = (name: string): string => environment[name] || environment[name.toLowerCase()] || '';
  return { httpsProxy: read('HTTPS_PROXY'), httpProxy: read('HTTP_PROXY'), noProxy: read('NO_PROXY') };
}

/** The variables for TLS connections, as machines store them. Undefined if no proxy is set. */
export function proxyVariablesOf(environment: Environment): ProxyVariables | undefined {
  const { httpsProxy, noProxy } = readProxyVariables(environment);
  return httpsProxy ? { httpsProxy, noProxy } : undefined;
}

/** Returns undefined for a direct connection. Throws one line, without the password, if the proxy's URL is invalid. */
export function chooseProxy(
  setting: ProxySetting | undefined,
  { hostname, port }: Endpoint,
  scheme: 'http' | 'https' = 'https',
): ProxyServer | undefined {
  if (!setting) return undefined;
  if (typeof setting === 'string') return parseProxy(setting, 'proxy-url');
  const url = setting[`${scheme}Proxy`];
  const target = { hostname: hostname.toLowerCase().replace(/\.$/, ''), port };
  if (!url || isLoopback(target)) return undefined;
  const entries = setting.noProxy.toLowerCase().split(/[\s,]+/);
  return entries.some((entry) => matches(entry, target)) ? undefined : parseProxy(url, `${scheme.toUpperCase()}_PROXY`);
}

/** Throws one line, without the password. */
export function parseProxy(text: string, source = 'HTTPS_PROXY'): ProxyServer {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  const [user, password] = url ? [url.username, url.password].map(decode) : [];
  const scheme = url && SCHEMES[url.protocol];
  // An unescaped `/`, `?` or `#` in the password would turn the user name into the host.
  const hasOnlyHost = url?.hostname && url.pathname.length <= 1 && url.search === '' && url.hash === '';
  if (!hasOnlyHost || !scheme || user === undefined || password === undefined)
    throw new Error(
      `${source} is not a valid proxy URL: use http://[USER:PASSWORD@]HOST:PORT, https:// or socks5://, and percent-encode special characters in the password`,
    );
  return { ...endpointOf(url), scheme, login: user || password ? [user, password] : undefined, source };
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
  const name = (bracketed ?? plain ?? entry).replace(/\.$/, '');
  if (name === '' || (only !== undefined && Number(only) !== port)) return false;
  if (isIP(hostname)) return isInSubnet(hostname, name, isIP(name) === 4 ? 32 : 128);
  const suffix = name.replace(/^\*?\.?/, '.');
  return name === hostname || hostname.endsWith(suffix);
}

function isInSubnet(address: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || isIP(address) === 0 || bits > (version === 4 ? 32 : 128)) return false;
  const subnet = new BlockList();
  subnet.addSubnet(network, bits, version === 4 ? 'ipv4' : 'ipv6');
  return subnet.check(address, isIP(address) === 4 ? 'ipv4' : 'ipv6');
}
