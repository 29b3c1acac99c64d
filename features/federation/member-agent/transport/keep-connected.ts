/** Keeps the agent connected to one of the hub's addresses, and records in the member whether it is, and why not. */
import type { ProxyVariables } from '../../../../bus/dial/proxy.js';
import { ReconnectPolicy } from '../../../../bus/nats/reconnect-policy.js';
import type { PeerConnection } from '../../../../bus/peer/peer-connection.js';
import { sleep } from '../../../../runtime/process/clock.js';
import {
  connectionRef,
  type HubConnection,
  type Membership,
  recordData,
} from '../../../../schemas/federation/membership.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { MemberAgentDependencies } from '../member-agent.js';
import { messageOf } from '../work-status.js';
import { connectToHub } from './hub-client.js';

/** A member has one connection, so unlike the nodes of a fleet it can afford to try often. */
const REDIAL_MAX_MS = 10_000;
const SAVE_RETRY_MS = 5_000;

interface Dependencies extends Pick<MemberAgentDependencies, 'api' | 'clock' | 'random' | 'logger'> {
  readonly proxy: ProxyVariables | undefined;
  /** Called before each attempt, because a connection displaces that of any other agent. Never rejects. */
  readonly beforeDial?: (() => Promise<void>) | undefined;
}

/** Returns a function that saves the latest state in the background, if it has changed. */
function connectionSaver({ api, clock }: Dependencies, signal: AbortSignal): (state: HubConnection) => void {
  let [latest, saved]: (HubConnection | undefined)[] = [];
  let isSaving = false;
  const save = async () => {
    isSaving = true;
    for (let next = latest; !deepEqual(next, saved) && !signal.aborted; next = latest)
      await api.apply({ ...connectionRef, data: recordData(next!) }).then(
        () => (saved = next),
        () => sleep(clock, SAVE_RETRY_MS, signal).catch(() => {}),
      );
    isSaving = false;
  };
  return (state) => {
    latest = state;
    if (!isSaving) void save();
  };
}

/** Resolves when the signal aborts and the connection has closed. Never rejects. */
export async function keepConnected(
  connection: PeerConnection,
  current: () => Membership,
  deps: Dependencies,
  signal: AbortSignal,
): Promise<void> {
  const { clock, random, logger, proxy } = deps;
  const policy = new ReconnectPolicy(clock, random);
  const save = connectionSaver(deps, signal);
  const errors = new Map<string, string>();
  // A random start spreads the members over the gateways.
  for (let attempt = random.bytes(1)[0]!; !signal.aborted; attempt++) {
    await deps.beforeDial?.();
    if (signal.aborted) return;
    const { name, places, tokenId } = current();
    const place = places[attempt % places.length]!;
    const timeoutMs = policy.beginAttempt(places.length);
    try {
      const { socket, head } = await connectToHub({ place, proxy, signal, timeoutMs }, current());
      if (signal.aborted) return void socket.destroy();
      logger.info({ member: name, hub: place }, 'connected to the hub');
      errors.clear();
      save({ tokenId, connectedTo: place, errors: [] });
      policy.setConnected(true);
      await connection.run(socket, head);
      policy.setConnected(false);
      if (!signal.aborted) logger.warn({ hub: place }, 'lost the connection to the hub; workloads keep running');
    } catch (error) {
      if (signal.aborted) return;
      const message = messageOf(error);
      if (message !== errors.get(place))
        logger.warn({ hub: place, error: message }, 'failed to connect to the hub; retrying');
      errors.set(place, message);
      save({ tokenId, errors: Array.from(errors, ([address, text]) => `${address}: ${text}`) });
    }
    await sleep(clock, Math.min(policy.intervalMs, REDIAL_MAX_MS), signal).catch(() => {});
  }
}
