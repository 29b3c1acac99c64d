/** Tests a node's own etcd member. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { json } from 'node:stream/consumers';
import { waitFor } from '../../client/wait-for.js';
import type { Agreement, PartHealth } from '../../schemas/fleet/member-health.js';
import { EtcdRegister } from '../failover/etcd-register.js';
import type { FleetView } from '../failover/view.js';
import { hostIn } from '../state/url-host.js';
import { catchingUp, closeOnAbort, failing, type ProbeTarget, silent, withDeadline, WORKING } from './probe.js';

const RETRY_MS = 100;

export interface EtcdReport {
  readonly part: PartHealth;
  readonly agreement?: Agreement | undefined;
}

interface MemberStatus {
  /** Alarms, and the lack of a leader. */
  readonly errors?: readonly string[];
  readonly isLearner?: boolean;
}

/** A member responds to a linearizable read only once it has applied all that the quorum has committed. Never rejects. */
export async function probeEtcd({ fleet, address, directory, clock, deadlineMs }: ProbeTarget): Promise<EtcdReport> {
  const server = `https://${hostIn(address)}:${fleet.ports.keeper}`;
  let hasAnswered = false;
  const read = async (signal: AbortSignal): Promise<EtcdReport> => {
    const tls = { ca: directory.secret('ca'), cert: directory.secret('certificate'), key: directory.secret('key') };
    // With a second socket, etcd would log each probe's abandoned handshake.
    const agent = new Agent({ ...tls, keepAlive: true, maxSockets: 1 });
    closeOnAbort(signal, () => agent.destroy());
    const { errors = [], isLearner } = await readStatus(server, agent);
    hasAnswered = true;
    if (errors.length > 0) return { part: failing(`reports an error (${errors.join('; ').trim()})`) };
    if (isLearner) return { part: catchingUp('does not vote yet') };
    const register = new EtcdRegister({ servers: [server], agent, cluster: fleet.cluster, clock });
    const wait = { deadlineMs: Infinity, intervalMs: RETRY_MS, clock, signal, tolerates: () => true };
    const { view } = await waitFor(wait, () => register.read());
    return { part: WORKING, agreement: view && agreementIn(view) };
  };
  return withDeadline(clock, read, deadlineMs).catch((error: unknown) => ({
    part: hasAnswered ? failing('is not current, or has no quorum') : silent(error),
  }));
}

async function readStatus(server: string, agent: Agent): Promise<MemberStatus> {
  const sent = request(`${server}/v3/maintenance/status`, { method: 'POST', agent }).on('error', () => {});
  const [response] = (await once(sent.end('{}'), 'response')) as [IncomingMessage];
  const status = (await json(response)) as MemberStatus;
  return response.statusCode === 200 ? status : { errors: [`status ${response.statusCode}`] };
}

const agreementIn = ({ number, members, store }: FleetView): Agreement => ({
  primary: store.kind === 'reign' && store.isOpen ? store.owner : undefined,
  term: number,
  members,
});
