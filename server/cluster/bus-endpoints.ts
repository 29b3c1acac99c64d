/** Where a node connects to reach NATS. */
const DEFAULT_PORTS: Readonly<Record<string, number>> = { 'ws:': 80, 'http:': 80, 'wss:': 443, 'https:': 443 };
const NATS_PORT = 4_222;

/** `bus` is a comma-separated list of URLs, and `proxy` the value of HTTPS_PROXY. */
export function busEndpoints(bus: string, proxy = ''): { host: string; port: number }[] {
  const parse = (text: string, scheme: string) => URL.parse(text.includes('://') ? text : `${scheme}://${text}`) ?? [];
  const urls = bus.split(',').flatMap((text) => parse(text, 'nats'));
  const isProxied = urls.some(({ protocol }) => protocol.startsWith('ws'));
  return urls.concat(isProxied ? parse(proxy, 'http') : []).map(({ protocol, hostname, port }) => ({
    host: hostname.replaceAll(/[[\]]/g, ''),
    port: Number(port) || (DEFAULT_PORTS[protocol] ?? NATS_PORT),
  }));
}
