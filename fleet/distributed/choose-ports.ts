/** Chooses the ports of a distributed cluster before its processes start, so that each keeps its port when it restarts. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Random } from '../../runtime/process/random.js';
import { joinHostPort } from '../../schemas/addresses/listen-address.js';
import { listen } from '../../server/process/listen.js';

export const LOOPBACK = '127.0.0.1';

/** Below the ports of NodePorts and of outgoing connections, which could take one while its server restarts. */
const SPARE_PORTS = { first: 20_000, count: 10_000, tried: 50 };

export class PortChooser {
  readonly #chosen = new Set<number>();

  constructor(private readonly random: Pick<Random, 'next'>) {}

  /** Returns the first free candidate. 0 stands for any port. Throws a one-line Error that names `flag`. */
  async choose(host: string, candidates: readonly number[], flag = ''): Promise<number> {
    const ports = candidates.flatMap((port) => (port === 0 ? this.#sparePorts() : [port]));
    const start = (_host: string, port: number): Promise<number> => this.#probe(host, port);
    const port = await listen({ start }, host, ports).catch(({ code, message }: NodeJS.ErrnoException) => {
      const cause = code === 'EADDRINUSE' ? 'it is in use' : message;
      const fix = flag && `; choose another with ${flag}`;
      throw new Error(`cannot listen on ${joinHostPort(host, ports.at(-1)!)}: ${cause}${fix}`);
    });
    this.#chosen.add(port);
    return port;
  }

  #sparePorts(): number[] {
    const { first, count, tried } = SPARE_PORTS;
    return Array.from({ length: tried }, () => first + Math.floor(this.random.next() * count));
  }

  async #probe(host: string, port: number): Promise<number> {
    if (this.#chosen.has(port)) throw Object.assign(new Error('already chosen'), { code: 'EADDRINUSE' });
    const server = createServer().listen(port, host);
    await once(server, 'listening');
    const address = server.address() as AddressInfo;
    await new Promise((resolve) => server.close(resolve));
    return address.port;
  }
}
