/**
 * Probes whether a path to another machine works, using UDP packets as large as the pod MTU. To prevent amplification,
 * a reply is no larger than its probe and is sent only to machines of the cluster.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { PROBE_PORT } from './peer-routes.js';

/** The combined size of the IP and UDP headers. */
const HEADER_BYTES = { udp4: 28, udp6: 48 };
const [PROBE, REPLY] = [1, 2];
/** The kind and the flags. */
const SMALL_BYTES = 2;
/** The second byte of a reply whose sender receives no replies itself. */
const NO_REPLIES = 1;

export interface TransportProbesOptions {
  /** This machine's endpoint address for the path. */
  readonly address: string;
  readonly mtuBytes: number;
  /** Whether the address is a peer's endpoint of the same path. */
  readonly isPeer: (address: string) => boolean;
  readonly onAnswer: (address: string, receivesNoReplies: boolean) => void;
  /** Whether this machine receives no replies from the address. */
  readonly receivesNoReplies: (address: string) => boolean;
}

export class TransportProbes {
  private constructor(
    private readonly socket: Socket,
    private readonly messageBytes: number,
    options: Omit<TransportProbesOptions, 'address' | 'mtuBytes'>,
  ) {
    socket.on('message', (message, { address, port }) => {
      if (port !== PROBE_PORT || !options.isPeer(address)) return;
      if (message[0] === REPLY) options.onAnswer(address, message[1] === NO_REPLIES);
      if (message[0] !== PROBE) return;
      this.#send(REPLY, address, message.length <= SMALL_BYTES, options.receivesNoReplies(address) ? NO_REPLIES : 0);
    });
    socket.on('error', () => {}); // A failed send is treated as an unanswered probe.
  }

  /** Rejects if the address or port cannot be bound. */
  static async open(options: TransportProbesOptions): Promise<TransportProbes> {
    const type = options.address.includes(':') ? 'udp6' : 'udp4';
    const socket = createSocket(type);
    socket.bind(PROBE_PORT, options.address);
    await once(socket, 'listening');
    socket.unref();
    return new TransportProbes(socket, options.mtuBytes - HEADER_BYTES[type], options);
  }

  /** A small probe and its reply test only whether the path still exists. */
  probe(address: string, isSmall: boolean): void {
    this.#send(PROBE, address, isSmall);
  }

  close(): void {
    this.socket.close();
  }

  #send(kind: number, address: string, isSmall: boolean, flags = 0): void {
    const message = Buffer.alloc(isSmall ? SMALL_BYTES : this.messageBytes);
    message.set([kind, flags]);
    this.socket.send(message, PROBE_PORT, address, () => {});
  }
}
