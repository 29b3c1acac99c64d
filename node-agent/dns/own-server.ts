/**
 * A DNS server on a node-local address. Several clusters on one machine may want the same address, and the one that
 * holds the socket owns it. The address is removed before the socket is closed, so it is never removed from under a
 * successor.
 */
import { hasAddress } from '../network/machine-routes.js';
import { DNS_PORT, DnsServer, type Reply } from './dns-server.js';
import { addOwnAddress, removeOwnAddress } from './own-address.js';

/** A stopping predecessor can remove the address once, between the two steps of a start. */
const TRIES = 3;

export class OwnServer {
  #restoring: Promise<unknown> | undefined;

  private constructor(
    private readonly address: string,
    readonly server: DnsServer,
  ) {}

  /** Rejects with EADDRINUSE if another process has the address. */
  static async start(address: string, reply: Reply): Promise<OwnServer> {
    for (let tries = 1; ; tries++) {
      const isNew = await addOwnAddress(address);
      try {
        return new OwnServer(address, await DnsServer.start(address, DNS_PORT, reply));
      } catch (error) {
        if (isNew) await removeOwnAddress(address);
        if ((error as NodeJS.ErrnoException).code !== 'EADDRNOTAVAIL' || tries === TRIES) throw error;
      }
    }
  }

  /** Shares the sockets of an earlier agent's holder, or binds new ones if that has exited. */
  static async takeOver(dataDirectory: string, address: string, reply: Reply): Promise<OwnServer> {
    const { callHolder } = await import('./standby/call-holder.js');
    const server = new DnsServer(reply);
    if (await callHolder(dataDirectory, 'sockets', server)) return new OwnServer(address, server);
    await server.stop();
    await callHolder(dataDirectory, 'stop');
    return OwnServer.start(address, reply);
  }

  /** Adds the address again if something has removed it. The sockets stay bound to it meanwhile. */
  async restoreAddress(): Promise<void> {
    if (!hasAddress(this.address)) await (this.#restoring = addOwnAddress(this.address));
  }

  async stop(): Promise<void> {
    await this.#restoring?.catch(() => undefined);
    await removeOwnAddress(this.address);
    await this.server.stop();
  }
}
