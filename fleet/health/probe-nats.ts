/** Tests a node's NATS server and its routes, by sending messages along them. */
import { readFileSync } from 'node:fs';
import { type ConnectOptions, connectNats } from '../../bus/nats/connect.js';
import { Pending, waitFor } from '../../client/wait-for.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { MachineRole } from '../../schemas/fleet/machine-record.js';
import type { PartHealth } from '../../schemas/fleet/member-health.js';
import { keyFilesOf } from '../state/own-keys.js';
import { hostIn } from '../state/url-host.js';
import { closeOnAbort, failing, type ProbeTarget, silent, withDeadline, WORKING } from './probe.js';

const RESEND_MS = 50;

type NatsConnection = Awaited<ReturnType<typeof connectNats>>;

export interface NatsReport {
  readonly part: PartHealth;
  readonly routes: readonly string[];
}

export const natsOptions = (
  { fleet, directory, deadlineMs }: ProbeTarget,
  addresses: readonly string[],
  role: MachineRole,
): ConnectOptions => ({
  servers: addresses.map((address) => `tls://${hostIn(address)}:${fleet.ports.nats}`),
  credentials: { kind: 'nkey', seed: readFileSync(keyFilesOf(directory.directory, role).bus, 'utf8') },
  tls: { ca: directory.secret('ca') },
  name: 'troupe.health',
  connectTimeoutMs: deadlineMs,
});

/** A server is not blamed for a missing route to a peer that is down, or for one of two missing routes. Never rejects. */
export async function probeNats(target: ProbeTarget): Promise<NatsReport> {
  const { fleet, address, clock } = target;
  const peers = fleet.controlMachines.filter(({ name }) => name !== fleet.machine);
  const [answering, routes]: [string[], string[]] = [[], []];
  let hasAnswered = false;
  const testRoutes = async (signal: AbortSignal): Promise<void> => {
    const own = await connect(target, address, signal);
    hasAnswered = true;
    const tests = peers.map(async (peer) => {
      const theirs = await connect(target, peer.address, signal);
      answering.push(peer.name);
      await sendUntilReceived(target, own, theirs, signal);
      routes.push(peer.name);
    });
    await Promise.allSettled(tests);
  };
  const error = await withDeadline(clock, testRoutes, target.deadlineMs).catch((cause: unknown) => cause);
  if (!hasAnswered) return { part: silent((error as Error).cause ?? error), routes: [] };
  const isIsolated = answering.length > 0 && routes.length === 0;
  const part = isIsolated ? failing(`has no route to ${answering.toSorted().join(' or ')}`) : WORKING;
  return { part, routes: routes.toSorted() };
}

/** Only a host may both publish and subscribe to a subject of its choice. */
async function connect(target: ProbeTarget, address: string, signal: AbortSignal): Promise<NatsConnection> {
  const nats = await connectNats(natsOptions(target, [address], 'host'), new SystemRandom());
  closeOnAbort(signal, () => void nats.close());
  return nats;
}

/** The subscription takes a moment to reach the sender's server. */
async function sendUntilReceived(
  { fleet, clock }: ProbeTarget,
  sender: NatsConnection,
  receiver: NatsConnection,
  signal: AbortSignal,
): Promise<void> {
  const subject = `${fleet.cluster}.health.${new SystemRandom().uuid()}`;
  const subscription = receiver.subscribe(subject, { callback: () => {} });
  await receiver.flush();
  await waitFor({ deadlineMs: Infinity, intervalMs: RESEND_MS, clock, signal }, () => {
    if (subscription.getReceived() > 0) return undefined;
    sender.publish(subject);
    return new Pending();
  });
}
