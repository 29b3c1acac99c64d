/** Gives nodes/proxy requests access to a real machine. */
import { connect } from 'node:net';
import type { BusStream } from '../../bus/stream.js';
import type { HostAccess } from '../node/node-streams.js';
import { forward } from '../containers/forward.js';
import type { QueryEngine } from '../cgroups/engine-usage.js';
import type { CounterReader, UsageReader } from '../cgroups/usage.js';

const CONNECT_MS = 5_000;

export class LinuxHost implements HostAccess {
  constructor(
    /** The machine's IP address. Ports that listen only on the loopback must stay private to the machine. */
    private readonly address: () => string,
    private readonly dataDirectory: string,
    private readonly engine: QueryEngine,
    readonly reports: HostAccess['reports'],
    readonly joinApi?: HostAccess['joinApi'],
  ) {}

  async usage(): Promise<UsageReader & CounterReader> {
    const { CgroupUsage } = await import('../cgroups/cgroup-usage.js');
    return new CgroupUsage(this.dataDirectory, this.engine);
  }

  async forwardPort(port: number, stream: BusStream): Promise<void> {
    const host = this.address();
    const socket = connect({ host, port, allowHalfOpen: true, timeout: CONNECT_MS });
    await new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve).once('error', reject);
      socket.once('timeout', () => socket.destroy(new Error(`dial tcp ${host}:${port}: i/o timeout`)));
    });
    socket.removeAllListeners('timeout').setTimeout(0);
    await forward(socket, stream);
  }
}
