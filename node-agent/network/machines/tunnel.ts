/**
 * This machine's VXLAN interface to all other machines. One interface carries pod traffic of both families over IPv4.
 */
import type { IpRange } from '../../../schemas/go/ip-address.js';
import { runExecutable } from '../executables.js';
import { macOf, tunnelNumber, VXLAN_PORT } from './peer-routes.js';

export interface TunnelOptions {
  readonly device: string;
  /** This machine's IPv4 pod range. */
  readonly range: IpRange;
  /** This machine's own address. */
  readonly machine: string;
  readonly mtuBytes: number;
}

export class Tunnel {
  #opening: Promise<void> | undefined;

  constructor(private readonly options: TunnelOptions) {}

  /** Idempotent. A matching interface from a previous agent is kept, since it carries live connections. */
  open(): Promise<void> {
    this.#opening ??= this.#create().catch((error: Error) => {
      this.#opening = undefined;
      throw error;
    });
    return this.#opening;
  }

  /** Makes the next `open` check the interface again, which something may have deleted. */
  forget(): void {
    this.#opening = undefined;
  }

  async #create(): Promise<void> {
    const { device, range, machine, mtuBytes } = this.options;
    const [number, local] = [`id ${tunnelNumber(range)}`, `local ${machine}`];
    const found = await runExecutable('ip', ['-d', 'link', 'show', 'dev', device]).catch(() => '');
    if (found.includes(`${number} ${local} `) && found.includes(`mtu ${mtuBytes} `)) return;
    if (found !== '') await runExecutable('ip', ['link', 'del', device]);
    const linkArgs = `mtu ${mtuBytes} address ${macOf(range)}`;
    const lines = [
      `link add name ${device} ${linkArgs} type vxlan ${number} ${local} dstport ${VXLAN_PORT} nolearning`,
      `link set ${device} up`,
    ];
    await runExecutable('ip', ['-batch', '-'], `${lines.join('\n')}\n`);
  }
}
