/**
 * The NATS client's transport, with a way to replace its TCP connection. The client has one transport type for the
 * whole process, so each connection's options decide.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import {
  type NatsConnection,
  NatsConnectionImpl,
  type ServerInfo,
  setTransportFactory,
} from '@nats-io/nats-core/internal';
import type { NodeConnectionOptions } from '@nats-io/transport-node';
import { NodeTransport, nodeResolveHost } from '@nats-io/transport-node/lib/node_transport.js';
import type { Endpoint } from '../dial/proxy.js';

interface DialingOptions extends NodeConnectionOptions {
  /** Returns an encrypted stream. It must give up when `signal` aborts. */
  readonly dial?: (server: Endpoint, signal: AbortSignal) => Promise<Duplex>;
}

export function connect(options: DialingOptions): Promise<NatsConnection> {
  setTransportFactory({ factory: () => new DialingTransport(), dnsResolveFn: nodeResolveHost });
  return NatsConnectionImpl.connect(options);
}

class DialingTransport extends NodeTransport {
  declare options: DialingOptions;
  readonly #abandoned = new AbortController();

  override dial(server: Endpoint): Promise<Socket> {
    const { dial } = this.options;
    return dial ? (dial(server, this.#abandoned.signal) as Promise<Socket>) : super.dial(server);
  }

  override async peekInfo(): Promise<ServerInfo> {
    const info = await super.peekInfo();
    return this.options.dial ? { ...info, tls_required: false, tls_available: false } : info;
  }

  /** The base class leaves the socket of an attempt that has timed out open. */
  override close(error?: Error): Promise<void> {
    this.#abandoned.abort();
    if (!this.connected) (this.socket as Socket | undefined)?.destroy();
    return super.close(error);
  }
}
