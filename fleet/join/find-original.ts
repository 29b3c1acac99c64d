/** Detects a copy of a control-plane node's disk. Its servers and hosts would act in the original's name. */
import { dialFirst } from '../../bus/dial/dial-first.js';
import { type Clock, SystemClock } from '../../runtime/process/clock.js';
import { controlPlaneAddress, type Fleet } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { hostIn } from '../state/url-host.js';
import { fetchFleetFacts } from './join-client.js';

const RESPONSE_MS = 3_000;

/**
 * Returns one line with the cause if this machine lacks its address, and a machine of the same name responds there.
 * Sends nothing on a machine that has its address. Never rejects.
 */
export async function describeRunningOriginal(fleet: Fleet, directory: FleetDirectory): Promise<string | undefined> {
  if (describeLostAddress(fleet) === undefined) return undefined;
  const address = controlPlaneAddress(fleet)!;
  const server = `${hostIn(address)}:${fleet.ports.join}`;
  const facts = await fetchFleetFacts(server, directory.secret('ca'), { timeoutMs: RESPONSE_MS }).catch(
    () => undefined,
  );
  if (facts?.fleet.machine !== fleet.machine) return undefined;
  // If the address has returned during the request, this machine has answered itself.
  if (describeLostAddress(fleet) === undefined) return undefined;
  return `this machine is a copy of the control-plane node ${fleet.machine}, which runs at ${address}`;
}

/** For commands that would take the node's place. An original that is too slow to say its name counts too. */
export async function describePossibleOriginal(
  fleet: Fleet,
  directory: FleetDirectory,
  clock: Clock = new SystemClock(),
): Promise<string | undefined> {
  const startMs = clock.monotonic();
  const original = await describeRunningOriginal(fleet, directory);
  if (original !== undefined || clock.monotonic() - startMs < RESPONSE_MS) return original;
  const [address, port] = [controlPlaneAddress(fleet)!, fleet.ports.join];
  const options = { port, signal: AbortSignal.timeout(RESPONSE_MS), pause: async () => {} };
  const dialed = await dialFirst([address], options).catch(() => undefined);
  dialed?.socket.destroy();
  if (!dialed) return undefined;
  return `this machine may be a copy of ${fleet.machine}, because its former address ${address} accepts connections on port ${port}. Switch that machine off, or retry when it responds`;
}
