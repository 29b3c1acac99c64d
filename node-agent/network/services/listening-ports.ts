/**
 * Lists the ports on which local processes listen, from `/proc/net/tcp` and related files, so that Troupe's rules do
 * not take over their traffic.
 */
import { readFile } from 'node:fs/promises';

const FILES = [
  { file: '/proc/net/tcp', protocol: 'TCP', state: '0A' },
  { file: '/proc/net/tcp6', protocol: 'TCP', state: '0A' },
  { file: '/proc/net/udp', protocol: 'UDP', state: '07' },
  { file: '/proc/net/udp6', protocol: 'UDP', state: '07' },
];

/** Returns the ports, such as `80/TCP`, that are bound to one of these addresses or to the wildcard address. */
export async function listeningPorts(addresses: readonly string[]): Promise<ReadonlySet<string>> {
  const found = await Promise.all(
    FILES.map(async ({ file, protocol, state }) => {
      // The IPv6 files are missing on a kernel without IPv6.
      const table = await readFile(file, 'utf8').catch(() => '');
      return portsIn(table, state, addresses).map((port) => `${port}/${protocol}`);
    }),
  );
  return new Set(found.flat());
}

/** Parses a socket table, whose addresses are hexadecimal 32-bit words in host byte order. Pure. */
export function portsIn(table: string, state: string, addresses: readonly string[]): number[] {
  const own = new Set(addresses.map(hexOf));
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, local = '', , status] = line.trim().split(/\s+/);
      const [address = '', port = ''] = local.split(':');
      const isLocal = /^0+$/.test(address) || own.has(address.replace(/^0{16}FFFF0000/, ''));
      return status === state && isLocal ? [Number.parseInt(port, 16)] : [];
    });
}

const hexOf = (address: string): string =>
  address
    .split('.')
    .toReversed()
    .map((byte) => Number(byte).toString(16).toUpperCase().padStart(2, '0'))
    .join('');
