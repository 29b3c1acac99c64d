/** Lets a host ask the running hosts and gateways which encryption keys they have, before it encrypts with one. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { natsLimits } from '../../bus/nats/limits.js';
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { encryptionKeysSubject, hostsSubject } from '../../bus/subjects.js';
import { AdminRequests, defaultBudgetMs } from '../../runtime/admin/admin-requests.js';
import { sleep } from '../../runtime/process/clock.js';
import type { PeerKeys } from '../../runtime/snapshots/encryption/recorded-keys.js';
import { type SnapshotStore, StoreUnavailableError } from '../../runtime/snapshots/snapshot-store.js';
import type { HostMessage } from '../../schemas/messages/hosts.js';
import type { ProcessPorts } from '../process/process-ports.js';

const describeProcess = ({ role, name }: BusIdentity): string => `${role} ${name}`;

/** A process without encryption answers too, with no keys. */
export function servePeerKeys(
  bus: Pick<Bus, 'serveGather'>,
  identity: BusIdentity,
  store: SnapshotStore,
): Subscription {
  const answer = async (): Promise<PeerKeys> => ({
    process: describeProcess(identity),
    keys: store.decryptionKeys?.() ?? [],
  });
  return bus.serveGather(encryptionKeysSubject, answer);
}

/**
 * Returns the processes that answer, and the other hosts that only announce themselves. Throws StoreUnavailableError
 * if NATS does not respond, because silence then proves nothing.
 */
export async function findPeerKeys(
  bus: Pick<Bus, 'ask' | 'gather' | 'subscribe' | 'roundTrip'>,
  ownName: string,
  { clock, random }: Pick<ProcessPorts, 'clock' | 'random'>,
): Promise<PeerKeys[]> {
  const announced = new Set<string>();
  const subscription = bus.subscribe(hostsSubject, (received) => {
    const message = received as HostMessage;
    if (message.kind !== 'announced' || message.host === ownName) return;
    const process = describeProcess({ role: 'host', name: message.host });
    if (message.isLeaving) announced.delete(process);
    else announced.add(process);
  });
  const confirmConnection = (): Promise<unknown> =>
    bus.roundTrip(natsLimits.connectTimeoutMs).catch((error: Error) => {
      throw new StoreUnavailableError(`failed to ask hosts and gateways for their encryption keys: ${error.message}`);
    });
  try {
    await confirmConnection();
    const [answers] = await Promise.all([
      new AdminRequests(bus, random).gather<PeerKeys>(encryptionKeysSubject, 'keys', {}, Number.POSITIVE_INFINITY),
      sleep(clock, defaultBudgetMs), // The request returns at once if no process serves it.
    ]);
    await confirmConnection(); // After a stall, announcements may still wait in the socket.
    for (const { process } of answers) announced.delete(process);
    return [...answers, ...Array.from(announced, (process) => ({ process }))];
  } finally {
    subscription.unsubscribe();
  }
}
