/** What the handlers of `/troupe/v1/hosts`, `actors` and `faults` share. */
import { apiAdminSubject } from '../../../bus/subjects.js';
import { AdminRequests } from '../../../runtime/admin/admin-requests.js';
import { type FaultChannel, gatewayChannel } from '../../../runtime/admin/fault-channel.js';
import { HostQueries } from '../../../runtime/admin/host-queries.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { UnknownPathError } from '../../http-errors.js';
import { splitTarget } from '../../query.js';
import type { GatewayDependencies } from '../../resource-call.js';
import { authorizeWhole } from '../pod-scope.js';
import type { QueryCall } from '../query-call.js';
import { PolledStreams } from './polled-streams.js';

export interface GatewayAdmin {
  readonly hosts: HostQueries;
  readonly channel: FaultChannel;
  readonly streams: PolledStreams;
}

const NO_HOST = 'no host responds';
/** kubectl adds these to any request. */
const COMMON_PARAMETERS = ['timeout', 'pretty'];

const adminByGateway = new WeakMap<GatewayDependencies, GatewayAdmin>();

/**
 * Authorizes the request for the whole cluster. Throws ForbiddenError, or BadRequestError for a parameter that is not
 * in `parameters`: ignoring one such as `dryRun` would inject a real fault.
 */
export async function admitAdminCall(call: QueryCall, parameters: readonly string[] = []): Promise<GatewayAdmin> {
  const { deps, request } = call;
  await authorizeWhole(call, { namespace: undefined });
  for (const name of new URLSearchParams(splitTarget(request.target).query).keys())
    if (!parameters.includes(name) && !COMMON_PARAMETERS.includes(name))
      throw new BadRequestError(`the parameter ${JSON.stringify(name.slice(0, 100))} is not supported here`);
  const admin = adminByGateway.get(deps) ?? createAdmin(deps);
  adminByGateway.set(deps, admin);
  return admin;
}

function createAdmin({ hostBus, clock, random }: GatewayDependencies): GatewayAdmin {
  if (!hostBus) throw new UnknownPathError();
  const requests = new AdminRequests(hostBus, random);
  const hosts = new HostQueries(requests, clock, apiAdminSubject, NO_HOST);
  return { hosts, channel: gatewayChannel(requests, hosts), streams: new PolledStreams(clock) };
}
