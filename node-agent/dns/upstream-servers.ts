/** Selects the upstream servers for names outside the cluster. */
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import type { Clock } from '../../runtime/process/clock.js';
import { parseResolvConf } from '../volumes/resolv-conf.js';
import { dnsLimits } from './dns-limits.js';

export interface UpstreamServer {
  readonly address: string;
  readonly port: number;
}

/** Domain → the servers for that domain and its subdomains. */
export type StubDomains = ReadonlyMap<string, readonly UpstreamServer[]>;

export interface UpstreamServers {
  serversFor(name: string): Promise<readonly UpstreamServer[]>;
}

const PORT = 53;

/** Parses `10.0.0.2`, `10.0.0.2:5353`, `fd00::2` or `[fd00::2]:5353`. Throws on anything else. */
export function serverOf(text: string): UpstreamServer {
  const [, bracketed, plain, port = String(PORT)] = /^(?:\[(.+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const address = isIP(text) ? text : (bracketed ?? plain);
  if (address !== undefined && isIP(address) && Number(port) <= 65_535 && Number(port) > 0)
    return { address, port: isIP(text) ? PORT : Number(port) };
  throw new Error(
    `${JSON.stringify(text)} is not a valid DNS server: use an IP address, with :PORT if the port is not 53`,
  );
}

export interface UpstreamChoice {
  /** If empty, the machine's own servers are used. */
  readonly servers: readonly UpstreamServer[];
  readonly stubs: StubDomains;
}

/**
 * Parses a list of default and per-domain servers, such as `10.0.0.2,corp.example=10.1.0.53`. Throws on invalid input.
 */
export function upstreamChoice(list: string): UpstreamChoice {
  const servers: UpstreamServer[] = [];
  const stubs = new Map<string, UpstreamServer[]>();
  for (const entry of list.split(',').map((text) => text.trim())) {
    const [domain, address] = entry.includes('=') ? entry.split('=', 2) : [undefined, entry];
    if (domain === undefined) servers.push(serverOf(address!));
    else {
      const name = domain.toLowerCase().replace(/\.$/, '');
      stubs.set(name, [...(stubs.get(name) ?? []), serverOf(address!)]);
    }
  }
  return { servers, stubs };
}

/** Returns the servers of the longest matching domain. */
export function stubFor(stubs: StubDomains, name: string): readonly UpstreamServer[] | undefined {
  for (let rest = name; rest !== ''; rest = rest.includes('.') ? rest.slice(rest.indexOf('.') + 1) : '') {
    const servers = stubs.get(rest);
    if (servers) return servers;
  }
  return undefined;
}

/**
 * The systemd-resolved stub is skipped, because it may forward to the cluster's DNS and cause a loop. Its upstream
 * servers are listed in the second file.
 */
const STUB_OF_RESOLVED = '127.0.0.53';
const files = ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf'];

/** Uses the configured servers, or else the machine's, excluding the cluster's own DNS addresses. */
export class ChosenServers implements UpstreamServers {
  /** A promise, so that queries during the first read do not find an empty list and get NXDOMAIN. */
  #servers: Promise<readonly UpstreamServer[]> = Promise.resolve([]);
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Clock,
    private readonly own: readonly string[],
    private readonly choice: UpstreamChoice = { servers: [], stubs: new Map() },
  ) {}

  async serversFor(name: string): Promise<readonly UpstreamServer[]> {
    const chosen = stubFor(this.choice.stubs, name) ?? this.choice.servers;
    if (chosen.length > 0) return chosen;
    if (this.clock.monotonic() - this.#readMs >= dnsLimits.settingsMs) {
      this.#readMs = this.clock.monotonic();
      this.#servers = this.#read();
    }
    return this.#servers;
  }

  async #read(): Promise<readonly UpstreamServer[]> {
    for (const file of files) {
      const { servers } = parseResolvConf(await readFile(file, 'utf8').catch(() => ''));
      const usable = servers.filter(
        (server) => isIP(server) && server !== STUB_OF_RESOLVED && !this.own.includes(server),
      );
      if (usable.length > 0) return usable.map((address) => ({ address, port: PORT }));
    }
    return [];
  }
}
