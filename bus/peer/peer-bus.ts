/** Creates one side of the bus between a federation's member and a gateway of its hub. */
import { WireSubjects } from '../nats/wire-subjects.js';
import { NatsBus } from '../nats-bus.js';
import type { BusClock, BusRandom, BusTurn } from '../ports.js';
import { PeerConnection } from './peer-connection.js';

interface PeerPorts {
  readonly clock: BusClock;
  readonly random: BusRandom;
  readonly turn: BusTurn;
}

/**
 * The bus is disconnected except while `connection.run` is given a socket. `incomingBytesMax` limits the peer's partly
 * received messages, and so the size of one.
 */
export function createPeerBus(
  role: 'agent' | 'gateway',
  { clock, random, turn }: PeerPorts,
  onProblem: (message: string) => void,
  incomingBytesMax?: number,
): { readonly bus: NatsBus; readonly connection: PeerConnection } {
  const connection = new PeerConnection(clock);
  const subjects = new WireSubjects('f', { role, name: 'f' }, Buffer.from(random.bytes(6)).toString('hex'));
  const dependencies = { clock, random, turn, onProblem, incomingBytesMax, pacesRequests: true };
  return { connection, bus: new NatsBus(connection, subjects, dependencies) };
}
