/** Asks control-plane nodes for their health records. It needs neither the API, nor the store, nor a quorum. */
import { text } from 'node:stream/consumers';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import { type ControlPlaneNode, type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { MemberHealth } from '../../schemas/fleet/member-health.js';
import { settingsCredential } from '../settings/settings-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { openRequest } from '../state/open-request.js';
import { hostIn } from '../state/url-host.js';
import { PROBE_DEADLINE_MS, withDeadline } from './probe.js';

/** The node's longest measurement, and the way there and back. */
const RESPONSE_DEADLINE_MS = 2 * PROBE_DEADLINE_MS + 2_000;
/** A command that has only just started is much slower than a supervisor, and a false alarm would block an upgrade. */
const OUTSIDE_DEADLINE_MS = 10_000;
/** On a busy machine, one process cannot finish the TLS handshakes for three nodes within a probe's deadline. */
const outsideProbes = new KeyedMutex();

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
    const { code, body, date } = await requestRecord(`${hostIn(node.address)}:${fleet.ports.join}`, directory, clock);
    const receivedMs = clock.now();
    if (code === 200) {
      const record = JSON.parse(body) as MemberHealth;
      return record.machine === node.name ? { ...record, clockOffsetMs: record.timeMs - receivedMs } : undefined;
    }
    // Release 0.2.0 and earlier serve no record. Their etcd accepts connections only from voting nodes.
    if (code !== 404 || !localControlPlaneNode(fleet)) return undefined;
    const { probeMember } = await import('./probe-member.js');
    const target = {
      fleet: { ...fleet, machine: node.name },
      address: node.address,
      directory,
      clock,
      deadlineMs: OUTSIDE_DEADLINE_MS,
    };
    const timeMs = Date.parse(date);
    const probed = await outsideProbes.run(fleet.clusterId, () => probeMember(target));
    return { ...probed, timeMs, clockOffsetMs: timeMs - receivedMs };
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
    return { code: response.statusCode, date: response.headers.date ?? '', body: await text(response) };
  };
  return withDeadline(clock, request, RESPONSE_DEADLINE_MS);
}
