/** The flags of a node's ingress proxy. Each keeps its value from the last start unless it is given again. */
import { type Command, InvalidArgumentError } from 'commander';
import {
  DEFAULT_HEADER_BYTES,
  DEFAULT_HEADERS,
  DEFAULT_HSTS,
  type ProxySettings,
} from '../../node-agent/ingress-proxy/haproxy/proxy-settings.js';
import { ipRangeText, parseIpRange } from '../../schemas/go/ip-address.js';
import { addToList } from './list-flag.js';

const PORT_MAX = 65_535;
const RANGES_MAX = 100;

const FLAGS = {
  edgePorts: {
    usage: '--edge-ports <http,https>',
    help: 'HTTP and HTTPS ports for Ingresses and Gateways, e.g. 8080,8443 without root (default: as at the last start; 80,443 in a new cluster)',
    parse: parsePorts,
  },
  edgeTrustedProxies: {
    usage: '--edge-trusted-proxies <cidrs>',
    help: 'Proxies whose X-Forwarded-* headers are trusted (default: none)',
    parse: parseRanges,
  },
  edgeProxyProtocol: {
    usage: '--edge-proxy-protocol <cidrs>',
    help: 'Load balancers that must send the PROXY protocol (default: none)',
    parse: parseRanges,
  },
  edgeHsts: {
    usage: '--edge-hsts <value>',
    help: `Strict-Transport-Security header for Ingress hosts with a certificate, or off (default: ${DEFAULT_HSTS})`,
    parse: matching(
      /^(?:off|max-age=\d{1,10}(?:; ?(?:includeSubDomains|preload))*)$/,
      "Use off, or a value such as 'max-age=31536000; includeSubDomains'.",
    ),
  },
  edgeMaxHeaderSize: {
    usage: '--edge-max-header-size <size>',
    help: `Maximum total size of the headers of a request or response (default: ${DEFAULT_HEADER_BYTES / 1_024}k)`,
    parse: between(16, 1_000, 'k'),
  },
  edgeMaxHeaders: {
    usage: '--edge-max-headers <count>',
    help: `Maximum number of headers (default: ${DEFAULT_HEADERS})`,
    parse: between(32, 4_096, ''),
  },
  edgeUnderscoresInHeaders: {
    usage: '--edge-underscores-in-headers <switch>',
    help: 'Whether Ingresses forward headers with _ in their names: on or off (default: off)',
    parse: matching(/^(?:on|off)$/, 'Use on or off.'),
  },
} as const;

/** Validated values, as they were written. */
export type IngressProxyFlags = { readonly [Key in keyof typeof FLAGS]?: string };

const keys = Object.keys(FLAGS) as (keyof IngressProxyFlags)[];

export function withIngressProxyFlags(command: Command): Command {
  for (const { usage, help, parse } of Object.values(FLAGS)) command.option(usage, help, parse);
  return command;
}

/** Returns only the ingress proxy flags that were given. */
export const pickIngressProxyFlags = (options: IngressProxyFlags): IngressProxyFlags =>
  Object.fromEntries(keys.flatMap((key) => (options[key] === undefined ? [] : [[key, options[key]]])));

export function proxySettingsOf(flags: IngressProxyFlags): ProxySettings {
  const ranges = (text = 'none') => (text === 'none' ? [] : text.split(','));
  const number = (text: string | undefined, unit: number) => (text ? Number.parseInt(text, 10) * unit : undefined);
  return {
    trustedProxies: ranges(flags.edgeTrustedProxies),
    proxyProtocol: ranges(flags.edgeProxyProtocol),
    hsts: flags.edgeHsts,
    headerBytesMax: number(flags.edgeMaxHeaderSize, 1_024),
    headersMax: number(flags.edgeMaxHeaders, 1),
    allowsUnderscores: flags.edgeUnderscoresInHeaders === 'on',
  };
}

function parsePorts(text: string): string {
  const ports = text.split(',').map((port) => (/^\d{1,5}$/.test(port) ? Number(port) : 0));
  if (ports.length !== 2 || ports[0] === ports[1] || ports.some((port) => port < 1 || port > PORT_MAX))
    throw new InvalidArgumentError('Must be two different ports, for HTTP and HTTPS, such as 8080,8443.');
  return text;
}

function parseRanges(text: string, before?: string): string {
  if (text === 'none') return text;
  const words = addToList(text, before === 'none' ? undefined : before)
    .split(',')
    .map((word) => word.trim());
  if (words.length > RANGES_MAX) throw new InvalidArgumentError(`Give at most ${RANGES_MAX} CIDRs.`);
  const ranges = words.map((word) => {
    const range = parseIpRange(word.includes('/') ? word : `${word}/${word.includes(':') ? 128 : 32}`);
    if (range) return ipRangeText(range);
    throw new InvalidArgumentError(
      `"${word}" is not an IP address or CIDR. Use a list such as 10.0.0.0/24,10.1.2.3, or none.`,
    );
  });
  return ranges.join(',');
}

function matching(pattern: RegExp, advice: string): (text: string) => string {
  return (text) => {
    if (!pattern.test(text)) throw new InvalidArgumentError(advice);
    return text;
  };
}

function between(min: number, max: number, unit: string): (text: string) => string {
  return (text) => {
    const value = Number(new RegExp(`^(\\d+)${unit}$`, 'i').exec(text)?.[1]);
    if (value >= min && value <= max) return text;
    throw new InvalidArgumentError(`Use a value from ${min}${unit} to ${max}${unit}.`);
  };
}
