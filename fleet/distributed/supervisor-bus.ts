/** Both ends of the requests that the supervisor of a distributed cluster takes over NATS. */
import type { Ask } from '../../bus/bus.js';
import type { NatsBus } from '../../bus/nats-bus.js';
import { adminSupervisorSubject, apiChaosSupervisorSubject } from '../../bus/subjects.js';
import { AdminRequests } from '../../runtime/admin/admin-requests.js';
import { BadRequestError, StatusError } from '../../schemas/errors.js';
import type { PartFault } from '../../schemas/messages/supervisor.js';
import { openBus } from '../../server/cluster/connections.js';
import type { ProcessPorts } from '../../server/process/process-ports.js';
import type { Member } from '../permissions/members.js';
import { Credentials } from './credentials.js';
import type { Membership, MembershipChange, MembershipResult } from './membership.js';
import type { PartFaults } from './part-faults.js';
import { HOSTS, OPERATOR } from './part-specs.js';
import type { DistributedStatus } from './status-file.js';

type Address = Pick<DistributedStatus, 'bus' | 'cluster'> & { readonly dataDirectory: string };

/** Longer than the supervisor waits for a part. */
const CHANGE_MS_MAX = 420_000;

function connect({ dataDirectory, ...address }: Address, member: Member, ports: ProcessPorts): Promise<NatsBus> {
  const credentials = new Credentials(dataDirectory);
  // A running supervisor of 0.3.0 uses no TLS.
  const caFile = address.bus.startsWith('tls:') ? credentials.certificateFile : undefined;
  return openBus({ ...address, busNkeyFile: credentials.keyFile(member), caFile }, member, ports);
}

/** Returns the connection, which the caller closes. */
export async function serveSupervisor(
  address: Address,
  faults: PartFaults,
  membership: Membership,
  ports: ProcessPorts,
): Promise<NatsBus> {
  const bus = await connect(address, HOSTS, ports);
  bus.serve(apiChaosSupervisorSubject, (ask) => answerChaos(faults, ask));
  bus.serve(adminSupervisorSubject, ({ message }) =>
    membership.change(message as MembershipChange).catch((error: Error) => {
      throw new StatusError(409, 'Conflict', error.message); // Only such errors cross the bus with their text.
    }),
  );
  return bus;
}

async function answerChaos(faults: PartFaults, { method, message }: Ask): Promise<unknown> {
  if (method === 'describe') return faults.describe();
  if (method === 'inject') return faults.inject(message as PartFault);
  if (method === 'calm') return faults.calm();
  throw new BadRequestError(`the supervisor does not support ${method}`);
}

/** Throws a one-line Error. */
export async function requestChange(
  address: Address,
  change: MembershipChange,
  ports: ProcessPorts,
): Promise<MembershipResult> {
  const bus = await connect(address, OPERATOR, ports);
  const requests = new AdminRequests(bus, ports.random);
  try {
    return await requests.ask<MembershipResult>(adminSupervisorSubject, 'change', change, CHANGE_MS_MAX);
  } catch (error) {
    if (error instanceof StatusError) throw error;
    const cause = (error as Error).message;
    throw new Error(`the supervisor did not answer (${cause}): \`troupe status\` shows whether the change was made`);
  } finally {
    await bus.close();
  }
}
