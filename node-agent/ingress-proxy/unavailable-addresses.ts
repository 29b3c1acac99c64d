/** Checks whether addresses are available for listening, and finds the process that uses one. */
import { readdirSync, readlinkSync } from 'node:fs';
import { BlockList, createServer } from 'node:net';
import type { UnavailableAddress } from '../../networking/proxy/ingress-proxy-status.js';
import type { ReservedPorts } from '../../networking/services/reserved-ports.js';
import { tryReadText } from '../../runtime/process/try-read.js';

/**
 * Returns those of the addresses (`127.0.0.1:80`) that are reserved or cannot be bound now. Each is bound briefly and
 * released, unless it is reserved or the proxy has it already.
 */
export async function findUnavailableAddresses(
  addresses: readonly string[],
  own: ReadonlySet<string> = new Set(),
  reserved?: ReservedPorts,
): Promise<UnavailableAddress[]> {
  const check = async (place: string): Promise<UnavailableAddress[]> => {
    const owner = reserved?.at(hostOf(place)).get(`${portOf(place)}/TCP`);
    if (owner) return [{ place, why: `Troupe reserves the port for ${owner}` }];
    const code = own.has(place) ? undefined : await failureAt(place);
    return code === undefined ? [] : [{ place, why: reasonOf(place, code) }];
  };
  return (await Promise.all(addresses.map(check))).flat();
}

const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));
const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');

function failureAt(address: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code ?? 'unknown'));
    server.listen({ host: hostOf(address), port: portOf(address), exclusive: true }, () =>
      server.close(() => resolve(undefined)),
    );
  });
}

export const NO_SUCH_ADDRESS = 'this machine has no such address';

function reasonOf(address: string, code: string): string {
  if (code === 'EACCES') return 'only root can listen on this port; use --edge-ports 8080,8443 to choose other ports';
  if (code === 'EADDRNOTAVAIL') return NO_SUCH_ADDRESS;
  if (code !== 'EADDRINUSE') return `failed to listen (${code})`;
  const holder = holderOf(address);
  return `the port is in use by ${holder ?? 'another process'}`;
}

/** Describes the listening process, such as `nginx (process 812)`. Undefined if it cannot be inspected without root. */
function holderOf(address: string): string | undefined {
  const inodes = new Set(['/proc/net/tcp', '/proc/net/tcp6'].flatMap((file) => inodesIn(tryReadText(file), address)));
  if (inodes.size === 0) return undefined;
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
    if (socketsOf(pid).some((inode) => inodes.has(inode))) {
      const isEdge = tryReadText(`/proc/${pid}/cmdline`).includes('\0unix@master.sock,mode,600\0');
      return `${isEdge ? "another cluster's ingress proxy" : tryReadText(`/proc/${pid}/comm`).trim()} (process ${pid})`;
    }
  return undefined;
}

const LISTENS = '0A';

const inodesIn = (table: string, address: string): string[] =>
  table.split('\n').flatMap((line) => {
    const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
    const [host = '', port = ''] = local.split(':');
    const isOnPort = state === LISTENS && Number.parseInt(port, 16) === portOf(address);
    return isOnPort && overlaps(host, hostOf(address)) ? [inode] : [];
  });

/** `listed` is an address as the kernel's table has it: 32-bit words in hexadecimal, in little-endian order. */
function overlaps(listed: string, host: string): boolean {
  const bytes = Buffer.from(listed, 'hex').swap32();
  if (bytes.every((byte) => byte === 0) || ['0.0.0.0', '::'].includes(host)) return true;
  const list = new BlockList();
  if (bytes.length === 4) list.addAddress(bytes.join('.'));
  else list.addAddress(bytes.toString('hex').match(/.{4}/g)!.join(':'), 'ipv6');
  return list.check(host, host.includes(':') ? 'ipv6' : 'ipv4');
}

function socketsOf(pid: string): string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
      try {
        return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1] ?? [];
      } catch {
        return []; // The descriptor was closed in the meantime.
      }
    });
  } catch {
    return [];
  }
}
