/** Forwards a user's request to a member's API, through its agent. The agent decides as whom the request is made. */
import type { Duplex } from 'node:stream';
import type { Destination } from '../../../runtime/services/destination.js';
import { NotFoundError, StatusError } from '../../../schemas/errors.js';
import { MULTICLUSTER_GROUP } from '../../../schemas/federation/cluster-profile.js';
import type { User } from '../../../gateway/access/user.js';
import type { ApiRequest, ApiResponse, ResponseSink } from '../../../gateway/api-request.js';
import type { ProxyCall } from '../../../gateway/proxy-port.js';
import type { HubDependencies } from './federation-routes.js';
import { findMember } from './find-member.js';

/** A member's response is served from the hub's origin, so a browser must not run it. */
const CONFINED = { 'content-security-policy': 'sandbox', 'x-content-type-options': 'nosniff' };
/** These would affect the client's use of the hub's whole origin. */
const OF_ORIGIN =
  /^(set-cookie|alt-svc|clear-site-data|strict-transport-security|service-worker-allowed|access-control-)/;

const closedSink: ResponseSink = {
  write: () => false,
  end() {},
  abort() {},
  queuedBytes: 0,
  onDrain() {},
  onClose: (fn) => fn(),
};

export const destinationOf = (member: string, { name, groups }: User): Destination => ({
  member,
  open: { user: name, groups },
});

export class MemberProxy {
  constructor(private readonly deps: HubDependencies) {}

  /** The request's target is below `/clusters/<member>`, or else is passed on as it is. */
  async pass(member: string, request: ApiRequest, user: User): Promise<ApiResponse> {
    const call = await this.#callOf(member, request, user);
    const response = await this.deps.proxy.pass(call);
    const headers = Object.fromEntries(Object.entries(response.headers).filter(([name]) => !OF_ORIGIN.test(name)));
    // Clients follow a redirect with their credentials of the hub, so it must not lead out of the member.
    const location = response.status >= 300 && response.status < 400 ? headers['location'] : undefined;
    if (location === undefined || isWithin(String(location), call.prefix))
      return { ...response, headers: { ...headers, ...CONFINED } };
    response.run?.(closedSink);
    throw new StatusError(502, '', `the member ${member} redirected the request elsewhere, which is not permitted`);
  }

  async upgrade(member: string, request: ApiRequest, user: User, socket: Duplex, head: Uint8Array): Promise<void> {
    await this.deps.proxy.upgrade(await this.#callOf(member, request, user), socket, head);
  }

  async #callOf(member: string, request: ApiRequest, user: User): Promise<ProxyCall> {
    if (!(await findMember(this.deps, member)))
      throw new NotFoundError({ group: MULTICLUSTER_GROUP, resource: 'clusterprofiles', name: member });
    const prefix = `/clusters/${member}`;
    const rest = request.target.startsWith(prefix) ? request.target.slice(prefix.length) : request.target;
    return {
      request,
      user,
      target: { ...destinationOf(member, user), isTls: false, host: member },
      prefix,
      path: rest.startsWith('/') ? rest : `/${rest}`,
      identityHeaders: { cookie: [], ...(request.body && { 'content-length': String(request.body.length) }) },
    };
  }
}

const isWithin = (location: string, prefix: string): boolean =>
  location.startsWith(`${prefix}/`) && !/\.\.|%2e|[\\\s]/i.test(location.split('?')[0]!);
