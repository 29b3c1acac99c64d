/** Asks control-plane nodes for their health records. It needs neither the API, nor the store, nor a quorum. */
import { text } from 'node:stream/consumers';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import type { ControlPlaneNode, Fleet } from '../../schemas/fleet/machines.js';
import type { MemberHealth } from '../../schemas/fleet/member-health.js';
import { settingsCredential } from '../settings/settings-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { openRequest } from '../state/open-request.js';
import { hostIn } from '../state/url-host.js';
import { PROBE_DEADLINE_MS, withDeadline } from './probe.js';

/** The node's longest measurement, and the way there and back. */
const RESPONSE_DEADLINE_MS = 2 * PROBE_DEADLINE_MS + 2_000;

/**
 * Returns the record of each voting node, including this one, or undefined for a node that does not respond. Needs the
 * secrets of a control-plane node. Never rejects.
 */
export async function queryMemberHealth(
  fleet: Fleet,
  directory: FleetDirectory,
  clock: Clock = new ForegroundClock(),
): Promise<ReadonlyMap<string, MemberHealth | undefined>> {
  const query = async (node: ControlPlaneNode) => [node.name, await queryNode(node, fleet, directory, clock)] as const;
  return new Map(await Promise.all(fleet.controlMachines.map(query)));
}

/** The same for one control-plane node, which need not vote. */
export async function queryNode(
  node: ControlPlaneNode,
  fleet: Fleet,
  directory: FleetDirectory,
  clock: Clock,
): Promise<MemberHealth | undefined> {
  try {
    const { code, body } = await requestRecord(`${hostIn(node.address)}:${fleet.ports.join}`, directory, clock);
    const receivedMs = clock.now();
    if (code !== 200) return undefined;
    const record = JSON.parse(body) as MemberHealth;
    return record.machine === node.name ? { ...record, clockOffsetMs: record.timeMs - receivedMs } : undefined;
  } catch {
    return undefined;
  }
}

function requestRecord(server: string, directory: FleetDirectory, clock: Clock) {
  const request = async (signal: AbortSignal) => {
    const response = await openRequest(server, '/health', {
      // A certificate's dates would hide the node whose clock is wrong.
      trust: { keyOf: directory.secret('ca') },
      headers: { authorization: settingsCredential(directory) },
      tcpTimeoutMs: PROBE_DEADLINE_MS,
      signal,
    });
    return { code: response.statusCode, body: await text(response) };
  };
  return withDeadline(clock, request, RESPONSE_DEADLINE_MS);
}
