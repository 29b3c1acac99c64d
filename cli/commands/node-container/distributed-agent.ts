/** `troupe node-agent` in a node's container of a distributed cluster. The supervisor is on its input and output. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { Command } from 'commander';
import type { Link } from '../../../bus/link/link.js';
import { LinkStreams } from '../../../bus/link/link-streams.js';
import { dialAsStream, streamOfSocket } from '../../../bus/link/socket-stream.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { serviceFeed } from '../../../schemas/messages/service-feeds.js';
import { type NodeOptions, runNode } from '../../../server/cluster/node.js';
import { defineNode } from '../../../server/flags/process-flags.js';
import { LogMirror, type LogPiece } from '../../../server/node/container/log-mirror.js';
import type {
  DistributedNodePollReply,
  DistributedNodeStart,
  Isolation,
} from '../../../server/node/container/messages.js';
import { awaitDataPathReport } from '../../../server/node/data-path-file.js';
import type { Machine } from '../../../server/node/machine.js';
import { machineAddress } from '../../../server/process/machine-address.js';
import type { EngineMachine } from './engine-machine.js';
import { IsolationRules, UPLINK } from './isolation-rules.js';
import { findOfferedPorts } from './offered-ports.js';
import { relayingLogger } from './relaying-logger.js';

const LOOPBACK = '127.0.0.1';
/** On a tmpfs. */
const KEY_FILE = '/run/bus.nkey';
const CERTIFICATE_FILE = '/run/bus.crt';
/** The agent has one. Pods on the node's network could open more. */
const BUS_CONNECTIONS_MAX = 16;

type PortAddresses = ReadonlyMap<number, string>;

export class DistributedAgent {
  readonly #streams: LinkStreams;
  readonly #rules = new IsolationRules();
  #findPorts: (() => Promise<PortAddresses>) | undefined;
  #addresses: PortAddresses = new Map();

  constructor(
    private readonly link: Link,
    private readonly clusterId: string,
    private readonly opening: Promise<EngineMachine>,
    /** Called while the supervisor is alive. */
    private readonly onPoll: () => void,
  ) {
    this.#streams = new LinkStreams(link);
  }

  /** Stops the process when the link closes. */
  serve(): void {
    const { link } = this;
    this.#streams.handle('port', (port: number) =>
      dialAsStream(this.#addresses.get(port) ?? machineAddress() ?? LOOPBACK, port),
    );
    link.handle('poll', (isolation: Isolation) => this.#poll(isolation));
    link.handle('start', (start: DistributedNodeStart) => this.#start(start));
    const mirror = this.opening.then(({ dataDirectory }) => new LogMirror(dataDirectory));
    mirror.catch(() => {}); // The first poll reports it.
    link.handle('mirror', async (pieces: readonly LogPiece[]) => (await mirror).append(pieces));
    link.handle('stop', stopProcess);
    // No fault outlasts the supervisor.
    void link.closed.then(() => this.#rules.apply(undefined)).then(stopProcess, stopProcess);
  }

  async #poll(isolation: Isolation): Promise<DistributedNodePollReply> {
    this.onPoll();
    await this.opening;
    if (!networkInterfaces()[UPLINK]) throw new Error("its container has lost its connection to the engine's bridge");
    await this.#rules.apply(isolation);
    if (!this.#findPorts) return { pid: process.pid };
    this.#addresses = await this.#findPorts();
    return { pid: process.pid, ports: [...this.#addresses.keys()] };
  }

  async #start({ flags, busKey, busCertificate }: DistributedNodeStart): Promise<void> {
    const { link } = this;
    const { dataDirectory, hostNetwork, asRoot, hostRoot } = await this.opening;
    const busPort = await this.#relayBus();
    writeFileAtomicSync(KEY_FILE, busKey, 0o600);
    writeFileAtomicSync(CERTIFICATE_FILE, busCertificate, 0o600);
    writeFileAtomicSync(path.join(dataDirectory, 'cluster-id'), `${this.clusterId}\n`, 0o644);
    const own = [
      `--data=${dataDirectory}`,
      `--bus=tls://${LOOPBACK}:${busPort}`,
      `--ca-file=${CERTIFICATE_FILE}`,
      `--bus-nkey-file=${KEY_FILE}`,
    ];
    const command = defineNode(new Command()).parse([...flags, ...own], { from: 'user' });
    await runNode(command.opts<NodeOptions>(), {
      logger: relayingLogger(link),
      ingressProxy: { host: '0.0.0.0' },
      inContainer: {
        hostNetwork,
        asRoot,
        hostRoot,
        logins: (reference) => link.call('logins', reference),
        userLink: { link, streams: this.#streams },
      },
      onRunning: (machine) => this.#offerPortsOf(machine, busPort),
    });
    await awaitDataPathReport(dataDirectory);
  }

  #offerPortsOf(machine: Machine, busPort: number): void {
    const services = machine.agent?.feeds.subscribe(serviceFeed);
    this.#findPorts = async () => {
      const pods = [...(machine.agent?.pods ?? [])].map(({ pod }) => pod);
      const found = await findOfferedPorts(services?.items.values() ?? [], pods);
      return new Map([...found].filter(([port]) => port !== busPort));
    };
  }

  /** Returns the loopback port whose connections go to NATS. */
  async #relayBus(): Promise<number> {
    const server = createServer({ allowHalfOpen: true }, (socket) =>
      this.#streams.connect(streamOfSocket(socket), 'bus'),
    );
    server.maxConnections = BUS_CONNECTIONS_MAX;
    await once(server.listen(0, LOOPBACK), 'listening');
    return (server.address() as AddressInfo).port;
  }
}

function stopProcess(): void {
  process.kill(process.pid, 'SIGTERM');
}
