/**
 * A cluster of real processes: nats-server, redis-server (with fsync before each response), hosts, gateways, and agents
 * with simulated nodes.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort, NatsServer } from '../../../../harness/cluster/nats-server.js';
import { removeAtExit } from '../../../../harness/cluster/remove-at-exit.js';
import { RedisServer } from '../../../../harness/cluster/redis-server.js';
import { TcpProxy } from '../../../../harness/servers/tcp-proxy.js';
import { Links } from './links.js';
import { OlderInstallation } from './older-installation.js';
import { type Role, RoleProcess } from './role-process.js';

export interface ClusterSize {
  readonly hosts: number;
  readonly gateways: number;
  readonly agents: number;
  readonly nodesPerAgent: number;
  /** Defaults to 1. Several servers form one NATS cluster. */
  readonly natsServers?: number;
  /**
   * A checkout of another version, on which all processes start. They keep the permissions and systemd unit commands of
   * that version.
   */
  readonly olderRoot?: string;
}

export interface Member {
  readonly process: RoleProcess;
  readonly links: Links;
}

export interface GatewayMember extends Member {
  readonly port: number;
  readonly kubeconfig: string;
}

export const clusterName = 'chaos';

export class ChaosCluster {
  readonly hosts: Member[] = [];
  readonly gateways: GatewayMember[] = [];
  readonly agents: Member[] = [];
  /** Members that were killed permanently. */
  readonly retired: Member[] = [];

  /** The Redis servers of `troupe store add`. They are stopped with the cluster. */
  readonly addedRedis: RedisServer[] = [];

  /** Redis servers that were replaced in a failover. */
  readonly #former: RedisServer[] = [];

  private constructor(
    readonly natsServers: readonly NatsServer[],
    private store: RedisServer,
    /** The tests' own proxy to the store. */
    private readonly way: TcpProxy,
    readonly folder: string,
    private readonly hostHook: string | undefined,
    private readonly older: OlderInstallation | undefined,
  ) {}

  /** Resolves when all processes are ready. `hostHook` is a module to preload in host processes. */
  static async start(size: ClusterSize, hostHook?: string): Promise<ChaosCluster> {
    const { olderRoot } = size;
    const folder = removeAtExit(mkdtempSync(path.join(tmpdir(), 'troupe-chaos-')));
    const older =
      olderRoot === undefined
        ? undefined
        : new OlderInstallation(olderRoot, clusterName, size, path.join(folder, 'rights'));
    const nats = await startNats(size.natsServers ?? 1, older?.natsConfig);
    const redis = await RedisServer.start({ appendFsync: 'always', ...(older && { acl: older.redisUsers }) });
    const way = await TcpProxy.start(redis.port);
    const cluster = new ChaosCluster(nats, redis, way, folder, hostHook, older);
    try {
      await cluster.#start(size);
    } catch (error) {
      await cluster.end();
      throw error;
    }
    return cluster;
  }

  get nats(): NatsServer {
    return this.natsServers[0]!;
  }

  /** The current Redis server. */
  get redis(): RedisServer {
    return this.store;
  }

  /** A URL that always routes to the current Redis server. */
  get storeUrl(): string {
    return this.way.url;
  }

  /** Switches all clients to another Redis server. */
  failOver(to: RedisServer): void {
    this.#former.push(this.store);
    this.store = to;
    this.way.leadTo(to.port);
    for (const { links } of this.members) links.leadStoreTo(to.port);
  }

  get members(): Member[] {
    return [...this.hosts, ...this.gateways, ...this.agents, ...this.retired];
  }

  async #start({ hosts, gateways, agents, nodesPerAgent }: ClusterSize): Promise<void> {
    for (let i = 1; i <= hosts; i++) this.hosts.push(await this.startHost(`host-${i}`));
    await Promise.all(this.hosts.map(({ process }) => process.ready()));
    for (let i = 1; i <= gateways; i++) this.gateways.push(await this.#startGateway(`gateway-${i}`));
    for (let i = 1; i <= agents; i++) this.agents.push(await this.#startAgent(`agent-${i}`, nodesPerAgent));
    await Promise.all(this.members.map(({ process }) => process.ready()));
  }

  /** Starts an additional host. The caller must add it to `hosts`. */
  async startHost(name: string): Promise<Member> {
    return this.#member('host', name, [], this.hostHook);
  }

  async #startGateway(name: string): Promise<GatewayMember> {
    const port = await freePort();
    const member = await this.#member('gateway', name, ['--api', `127.0.0.1:${port}`]);
    return { ...member, port, kubeconfig: path.join(member.process.options.folder, 'admin.kubeconfig') };
  }

  #startAgent(name: string, nodes: number): Promise<Member> {
    return this.#member('node', name, ['--runtime', 'simulated', '--nodes', String(nodes)]);
  }

  async #member(role: Role, name: string, more: readonly string[], hook?: string): Promise<Member> {
    const links = await Links.start(
      this.natsServers.map(({ port }) => port),
      this.redis.port,
    );
    const folder = path.join(this.folder, name);
    const store = role === 'node' ? [] : ['--store', links.storeUrl];
    const flags = this.older?.flagsOf(role, name, folder, links) ?? [
      '--bus',
      links.busUrl,
      '--cluster',
      clusterName,
      ...store,
    ];
    const own = { role, name, folder, args: [...flags, ...more], program: this.older?.program };
    const process = new RoleProcess({ ...own, ...(hook && { hook }) });
    process.start();
    return { process, links };
  }

  /** Kills the remaining processes and removes their directories. Idempotent. */
  async end(): Promise<void> {
    // The released launcher runs the server as a child process, and cannot forward SIGKILL.
    if (this.older) await Promise.allSettled(this.members.map(({ process }) => process.leave()));
    await Promise.all(this.members.map(({ process }) => process.kill()));
    await Promise.all(this.members.map(({ links }) => links.end()));
    await this.way.end();
    const stores = [...this.#former, ...this.addedRedis, this.store];
    await Promise.all([...this.natsServers.map((server) => server.remove()), ...stores.map((server) => server.end())]);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * Lame duck mode disconnects clients within 30 s, the minimum that NATS allows. Clients are configured with all servers
 * and none is advertised, so no client can bypass its proxy.
 */
async function startNats(count: number, users = ''): Promise<NatsServer[]> {
  const routes = await Promise.all(Array.from({ length: count }, () => freePort()));
  const all = routes.map((port) => `"nats://127.0.0.1:${port}"`).join(', ');
  const config = (port: number) => `
lame_duck_duration: "30s"
lame_duck_grace_period: "2s"
${users}
${count > 1 ? `cluster { name: chaos, listen: "127.0.0.1:${port}", no_advertise: true, routes: [${all}] }` : ''}`;
  return Promise.all(routes.map((port) => NatsServer.start({ config: config(port) })));
}
