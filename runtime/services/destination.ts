/** Opens the control plane's connections to pods and other servers. */
import type { Duplex } from 'node:stream';
import { AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import { dialTcp } from '../../bus/dial/dial-tcp.js';
import type { BusStream } from '../../bus/stream.js';
import { toDuplex } from '../../bus/stream-duplex.js';
import { memberStreamSubject, nodeStreamSubject } from '../../bus/subjects.js';
import { InternalError, ServiceUnavailableError } from '../../schemas/errors.js';
import type { MemberStreamOpen } from '../../schemas/messages/member-link.js';
import { type StreamOpen, streamChannel } from '../../schemas/messages/node-link.js';

/**
 * Either a stream through a node's agent, which is the only route to pods that works from every machine, or a direct
 * address that does not belong to a pod, or the API of a federation's member.
 */
export type Destination =
  | { readonly node: string; readonly open: StreamOpen }
  | { readonly member: string; readonly open: MemberStreamOpen }
  | { readonly address: string; readonly port: number };

const CONNECT_MS = 5_000;

/** Throws InternalError if the node's agent is unreachable. */
export async function openNodeStream(bus: Pick<Bus, 'openStream'>, node: string, open: StreamOpen): Promise<BusStream> {
  try {
    return await bus.openStream(nodeStreamSubject(node), open);
  } catch (error) {
    if (error instanceof NoResponderError || error instanceof AskTimeoutError)
      throw new InternalError(`error dialing backend: node ${node} is unreachable`);
    throw error;
  }
}

function openMemberStream(bus: Pick<Bus, 'openStream'>, member: string, open: MemberStreamOpen): Promise<BusStream> {
  return bus.openStream(memberStreamSubject(member), open).catch((error: unknown) => {
    if (!(error instanceof NoResponderError || error instanceof AskTimeoutError)) throw error;
    throw new ServiceUnavailableError(`the member ${member} is not connected`);
  });
}

/** Connects to the destination, never through a proxy. Later connection errors are emitted by the Duplex. */
export async function connectTo(bus: Pick<Bus, 'openStream'>, to: Destination): Promise<Duplex> {
  if ('address' in to) return dial(to.address, to.port);
  const opening = 'node' in to ? openNodeStream(bus, to.node, to.open) : openMemberStream(bus, to.member, to.open);
  return toDuplex(await opening, streamChannel.data);
}

function dial(hostname: string, port: number): Promise<Duplex> {
  return dialTcp({ hostname, port }, { tcpTimeoutMs: CONNECT_MS }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ETIMEDOUT' ? new Error(`dial tcp ${hostname}:${port}: i/o timeout`) : error;
  });
}
