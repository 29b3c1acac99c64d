/**
 * Fronts by IPVS: the kernel's load balancer picks the end, and the same table of nftables as without it does all the rest. The kernel is asked what it has at each load and
 * check, so that what others did is put right, and connections outlive the agent. A change goes by what is remembered, since the kernel can only list all Services at once.
 */
import { readFile } from 'node:fs/promises';
import type { Frontend } from '../../../../networking/services/frontends.js';
import { runProgram } from '../../machine-program.js';
import { frontKey } from '../front-elements.js';
import { digitOf } from '../rule-families.js';
import type { ServiceRules } from '../service-rules.js';
import { linesBetween, serverAfter, serverName, serversIn, type VirtualServer } from './virtual-servers.js';
import { SERVERS_FILE } from './ipvs-support.js';

export class IpvsServiceRules implements ServiceRules {
  readonly #fronts = new Map<string, Frontend>();
  /** What the kernel has, by names. */
  #servers = new Map<string, VirtualServer>();

  /** `refusing`: the rules around it, made for this driver. */
  constructor(
    private readonly table: string,
    private readonly refusing: ServiceRules,
  ) {}

  async load(fronts: readonly Frontend[]): Promise<void> {
    const before = await servedBy(this.table);
    this.#fronts.clear();
    const names = new Set(this.#note(fronts).map(serverName));
    await this.#leadAll();
    await this.refusing.load(fronts);
    await this.#remove(before.filter((name) => !names.has(name)));
  }

  /** Whoever is led to IPVS finds ends there. What the kernel refuses has been changed by others. */
  async change(fronts: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    await this.#lead(this.#note(fronts)).catch(() => this.#leadAll());
    await this.refusing.change(fronts, gone);
    for (const front of gone) this.#fronts.delete(frontKey(front));
    await this.#remove(gone.filter(isLed).map(serverName));
  }

  setBridged(addresses: ReadonlySet<string>): Promise<void> {
    return this.refusing.setBridged(addresses);
  }

  setElsewhere(ranges: ReadonlySet<string>): Promise<void> {
    return this.refusing.setElsewhere(ranges);
  }

  /** Ends that have left go here once their last client has. */
  async check(): Promise<void> {
    await this.#leadAll();
    await this.refusing.check();
  }

  end(): void {
    this.refusing.end();
  }

  /** The rules around it lead the other family themselves. */
  #note(fronts: readonly Frontend[]): readonly Frontend[] {
    const known = fronts.filter(isLed);
    for (const front of known) this.#fronts.set(frontKey(front), front);
    return known;
  }

  async #leadAll(): Promise<void> {
    this.#servers = await loadedServers();
    await this.#lead([...this.#fronts.values()]);
  }

  async #lead(fronts: readonly Frontend[]): Promise<void> {
    const lines = fronts.flatMap((front) => {
      const name = serverName(front);
      const before = this.#servers.get(name);
      const after = serverAfter(front, before);
      if (after) this.#servers.set(name, after);
      else this.#servers.delete(name);
      return linesBetween(name, before, after);
    });
    await restore(lines);
  }

  async #remove(names: readonly string[]): Promise<void> {
    const there = names.filter((name) => this.#servers.delete(name));
    await restore(there.map((name) => `-D ${name}`)).catch(() => removeServers(there));
  }
}

const isLed = ({ address }: Frontend): boolean => digitOf(address) === 4;

/** What an agent has led by this table; nothing where there is none. */
export async function servedBy(table: string): Promise<readonly string[]> {
  const text = await runProgram('nft', ['list', 'set', 'inet', table, 'served4']).catch(() => '');
  return Array.from(text.matchAll(/(\d[\d.]+) \. (\w+) \. (\d+)/g), ([, address, protocol, port]) => {
    const known = protocol === 'udp' ? 'UDP' : protocol === 'sctp' ? 'SCTP' : 'TCP';
    return serverName({ address: address!, protocol: known, port: Number(port) });
  });
}

/** By their names. Repeatable. */
export async function removeServers(names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const there = await loadedServers();
  await restore(names.filter((name) => there.has(name)).map((name) => `-D ${name}`));
}

export const loadedServers = async (): Promise<Map<string, VirtualServer>> =>
  serversIn(await readFile(SERVERS_FILE, 'utf8').catch(() => ''));

/** It skips what it can't do and ends well all the same, so each word of it is a failure. */
async function restore(lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  const said = await runProgram('sh', ['-c', 'exec ipvsadm --restore 2>&1'], `${lines.join('\n')}\n`);
  if (said.trim()) throw new Error(`ipvsadm: ${said.trim().slice(0, 1_000)}`);
}
