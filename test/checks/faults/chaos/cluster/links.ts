/** A process's connections to NATS and Redis, each through a proxy that can drop traffic. */
import { TcpProxy } from '../../../../harness/servers/tcp-proxy.js';

interface Way {
  readonly proxy: TcpProxy;
  readonly port: number;
}

export class Links {
  static async start(natsPorts: readonly number[], redisPort: number): Promise<Links> {
    const wayTo = async (port: number): Promise<Way> => ({ proxy: await TcpProxy.start(port), port });
    return new Links(await Promise.all(natsPorts.map(wayTo)), await wayTo(redisPort));
  }

  private constructor(
    private readonly nats: readonly Way[],
    private redis: Way,
  ) {}

  get busUrl(): string {
    return this.nats.map(({ proxy }) => `nats://127.0.0.1:${proxy.port}`).join(',');
  }

  get storeUrl(): string {
    return `redis://127.0.0.1:${this.redis.proxy.port}`;
  }

  /** Silently drops all traffic, without closing the connections. */
  cut(...which: readonly ('nats' | 'redis')[]): void {
    const ways = [...(which.includes('nats') ? this.nats : []), ...(which.includes('redis') ? [this.redis] : [])];
    for (const { proxy } of ways) proxy.hold();
  }

  /** Routes the Redis connection to another server. */
  leadStoreTo(port: number): void {
    this.redis = { ...this.redis, port };
    this.redis.proxy.leadTo(port);
  }

  /** Restores the cut links with new connections, because a stream that lost data cannot continue. */
  mend(): void {
    for (const { proxy, port } of [...this.nats, this.redis]) if (proxy.isHeld) proxy.leadTo(port);
  }

  async end(): Promise<void> {
    await Promise.all([...this.nats, this.redis].map(({ proxy }) => proxy.end()));
  }
}
