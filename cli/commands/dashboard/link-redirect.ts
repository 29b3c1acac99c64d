/**
 * Hands a login link to a browser without putting it on a command line, which all local users can read. A private file
 * would not do, because a browser in a snap or a Flatpak cannot open it. Linux only.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

export interface LinkRedirect {
  /** No secret: it redirects only the given users, and only once. */
  readonly url: string;
  /** Idempotent. */
  close(): void;
}

/** Enough for a browser's first start. The process stays until then. */
const WAIT_MS = 60_000;
const REFUSAL = 'This browser runs as another user. Open the link that "troupe dashboard" has printed.\n';
const ESTABLISHED = '01';

/** As /proc/net/tcp writes an address of 127.0.0.1 on a little-endian machine. /proc/net/tcp6 ends the same way. */
const endpointOf = (port = 0): string => `0100007F:${port.toString(16).padStart(4, '0').toUpperCase()}`;

function readSocketRows(file: string): string[][] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .map((row) => row.trim().split(/\s+/));
  } catch {
    return []; // The kernel has no IPv6, or /proc is hidden.
  }
}

/** The user who owns the other end of a connection on 127.0.0.1. Undefined if that is unknown. */
function findPeerUid({ remotePort, localPort }: Socket): number | undefined {
  const rows = ['/proc/net/tcp', '/proc/net/tcp6'].flatMap(readSocketRows);
  const uid = rows.find(
    ([, local, remote, state]) =>
      state === ESTABLISHED && local?.endsWith(endpointOf(remotePort)) && remote?.endsWith(endpointOf(localPort)),
  )?.[7];
  return uid === undefined ? undefined : Number(uid);
}

export async function serveLinkRedirect(link: string, uids: readonly number[]): Promise<LinkRedirect> {
  // The user's own browser also runs web pages, which must not find the URL.
  const path = `/${randomUUID()}`;
  const server = createServer(({ url, socket }, response) => {
    const uid = url === path ? findPeerUid(socket) : undefined;
    if (uid === undefined || !uids.includes(uid))
      return void response.writeHead(403, { 'content-type': 'text/plain' }).end(REFUSAL);
    response.writeHead(303, { location: link, 'cache-control': 'no-store' }).end(close);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const timer = setTimeout(close, WAIT_MS);
  function close(): void {
    clearTimeout(timer);
    server.close();
    server.closeAllConnections();
  }
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, close };
}
