/** Tests a node's hosts and its gateway with requests that their event loops must answer. */
import { text } from 'node:stream/consumers';
import { connectNatsBus } from '../../bus/nats-bus.js';
import { adminHostSubject } from '../../bus/subjects.js';
import { AdminRequests } from '../../runtime/admin/admin-requests.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { PartHealth } from '../../schemas/fleet/member-health.js';
import type { HostReport } from '../../schemas/messages/admin.js';
import { openRequest } from '../state/open-request.js';
import { hostIn } from '../state/url-host.js';
import { natsOptions } from './probe-nats.js';
import { closeOnAbort, failing, type ProbeTarget, silent, unchecked } from './probe.js';
import { withDeadline, WORKING } from './probe.js';

/** `process` is `host`, or a name such as `host-2`. Never rejects. */
export async function probeHost(target: ProbeTarget, process: string): Promise<PartHealth> {
  const { fleet, address, directory, clock, deadlineMs } = target;
  const host = fleet.machine + process.slice('host'.length).replace('-', '.');
  const servers = fleet.nonVoting ? fleet.controlMachines.map((voter) => voter.address) : [address];
  let isConnected = false;
  const ask = async (signal: AbortSignal): Promise<PartHealth> => {
    const random = new SystemRandom();
    const bus = await connectNatsBus({
      ...natsOptions(target, servers, 'operator'),
      connectTimeoutMs: deadlineMs / servers.length,
      cluster: fleet.cluster,
      identity: { role: 'operator', name: directory.read().machine },
      clock,
      random,
      turn: new SystemTurn(),
    });
    closeOnAbort(signal, () => void bus.close());
    isConnected = true;
    const requests = new AdminRequests(bus, random);
    const report = await requests.ask<HostReport>(adminHostSubject(host), 'report', {}, deadlineMs);
    if (report.isLeaving) return failing('is stopping');
    return report.mayAct ? WORKING : failing('holds no lease in the store');
  };
  return withDeadline(clock, ask, deadlineMs).catch(() =>
    isConnected ? silent(new Error('asked over NATS')) : unchecked('NATS'),
  );
}

/** The certificate is not verified, because the probe sends nothing secret. Never rejects. */
export async function probeGateway({ fleet, address, clock, deadlineMs }: ProbeTarget): Promise<PartHealth> {
  let hasAnswered = false;
  const ask = async (signal: AbortSignal): Promise<PartHealth> => {
    const get = (path: string) => openRequest(`${hostIn(address)}:${fleet.ports.api}`, path, { trust: 'none', signal });
    // Readiness may wait for the store, which says nothing about the gateway.
    await text(await get('/livez'));
    hasAnswered = true;
    const response = await get('/readyz');
    const failed = [...(await text(response)).matchAll(/^\[-\](\S+)/gm)].map(([, check]) => check);
    // Where anonymous requests are refused, the refusal shows that the gateway serves.
    const isReady = [200, 401, 403].includes(response.statusCode ?? 0);
    return isReady ? WORKING : failing(`is not ready (${failed.join(', ') || `status ${response.statusCode}`})`);
  };
  return withDeadline(clock, ask, deadlineMs).catch((error: unknown) =>
    hasAnswered ? failing('is not ready') : silent(error),
  );
}
