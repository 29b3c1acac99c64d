/**
 * Implements Service frontends with IPVS. The kernel's load balancer selects the endpoint, and the usual nftables table
 * does everything else. Each load and check reads the kernel's state, so external changes are repaired and connections
 * survive an agent restart. Incremental changes use the cached state, because the kernel can only list all virtual
 * servers at once.
 */
import { readFile } from 'node:fs/promises';
import type { Frontend } from '../../../../networking/services/frontends.js';
import { runExecutable } from '../../executables.js';
import { frontendKey } from '../frontend-elements.js';
import { digitOf } from '../rule-families.js';
import type { ServiceRules } from '../service-rules.js';
import { ensureIpvsRouting, ensureIpvsSettings } from './ipvs-routing.js';
import { linesBetween, serverAfter, serverName, serversIn, type VirtualServer } from './virtual-servers.js';
import { SERVERS_FILE } from './ipvs-support.js';
import { isAllPorts } from '../../../../networking/services/all-ports.js';

export class IpvsServiceRules implements ServiceRules {
  readonly #frontends = new Map<string, Frontend>();
  /** The kernel's virtual servers, by name. */
  #servers = new Map<string, VirtualServer>();

  /** `refusing` is the accompanying nftables rule set, built for the IPVS driver. */
  constructor(
    private readonly table: string,
    private readonly refusing: ServiceRules,
  ) {}

  async load(frontends: readonly Frontend[]): Promise<void> {
    const before = await servedBy(this.table);
    this.#frontends.clear();
    const names = new Set(this.#recordFrontends(frontends).map(serverName));
    await this.#syncAllFrontends();
    await this.refusing.load(frontends);
    await this.#remove(before.filter((name) => !names.has(name)));
  }

  /**
   * Updates IPVS before nftables, so that traffic sent to IPVS always finds endpoints. A rejected change means that the
   * cached state is outdated, and triggers a full sync.
   */
  async change(frontends: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    await this.#syncFrontends(this.#recordFrontends(frontends)).catch(() => this.#syncAllFrontends());
    await this.refusing.change(frontends, gone);
    for (const frontend of gone) this.#frontends.delete(frontendKey(frontend));
    await this.#remove(gone.filter(isRouted).map(serverName));
  }

  setBridged(addresses: ReadonlySet<string>): Promise<void> {
    return this.refusing.setBridged(addresses);
  }

  setRemotePodRanges(ranges: ReadonlySet<string>): Promise<void> {
    return this.refusing.setRemotePodRanges(ranges);
  }

  setMachines(addresses: ReadonlySet<string>): Promise<void> {
    return this.refusing.setMachines(addresses);
  }

  /** Also removes draining endpoints once their last connection has closed. */
  async check(): Promise<void> {
    await this.#syncAllFrontends();
    await this.refusing.check();
    await ensureIpvsSettings();
    await ensureIpvsRouting();
  }

  close(): void {
    this.refusing.close();
  }

  /** Records and returns the IPv4 frontends. The nftables rules handle IPv6. */
  #recordFrontends(frontends: readonly Frontend[]): readonly Frontend[] {
    const known = frontends.filter(isRouted);
    for (const frontend of known) this.#frontends.set(frontendKey(frontend), frontend);
    return known;
  }

  async #syncAllFrontends(): Promise<void> {
    this.#servers = await loadedServers();
    await this.#syncFrontends([...this.#frontends.values()]);
  }

  async #syncFrontends(frontends: readonly Frontend[]): Promise<void> {
    const lines = frontends.flatMap((frontend) => {
      const name = serverName(frontend);
      const before = this.#servers.get(name);
      const after = serverAfter(frontend, before);
      if (after) this.#servers.set(name, after);
      else this.#servers.delete(name);
      return linesBetween(name, before, after);
    });
    await restore(lines);
  }

  async #remove(names: readonly string[]): Promise<void> {
    const existing = names.filter((name) => this.#servers.delete(name));
    await restore(existing.map((name) => `-D ${name}`)).catch(() => removeServers(existing));
  }
}

const isRouted = (frontend: Frontend): boolean => digitOf(frontend.address) === 4 && !isAllPorts(frontend);

/** Returns the names of the virtual servers that this table sends traffic to, or none if the table does not exist. */
export async function servedBy(table: string): Promise<readonly string[]> {
  const text = await runExecutable('nft', ['list', 'set', 'inet', table, 'served4']).catch(() => '');
  return Array.from(text.matchAll(/(\d[\d.]+) \. (\w+) \. (\d+)/g), ([, address, protocol, port]) => {
    const known = protocol === 'udp' ? 'UDP' : protocol === 'sctp' ? 'SCTP' : 'TCP';
    return serverName({ address: address!, protocol: known, port: Number(port) });
  });
}

/** Removes virtual servers by name. Idempotent. */
export async function removeServers(names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const existing = await loadedServers();
  await restore(names.filter((name) => existing.has(name)).map((name) => `-D ${name}`));
}

export const loadedServers = async (): Promise<Map<string, VirtualServer>> =>
  serversIn(await readFile(SERVERS_FILE, 'utf8').catch(() => ''));

/** `ipvsadm --restore` skips failing lines and still exits with 0, so any output is treated as a failure. */
async function restore(lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  const output = await runExecutable('sh', ['-c', 'exec ipvsadm --restore 2>&1'], `${lines.join('\n')}\n`);
  if (output.trim()) throw new Error(`ipvsadm: ${output.trim().slice(0, 1_000)}`);
}
