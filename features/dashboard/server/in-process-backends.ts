/** Serves the dashboard from this process's API server, with its authorization, fairness and audit. */
import { createServer } from 'node:http';
import { type Duplex, duplexPair } from 'node:stream';
import type { Socket } from 'node:net';
import { WebSocket } from 'ws';
import { UnauthorizedError } from '../../../schemas/errors.js';
import { denialError } from '../../../gateway/access/denial-error.js';
import type { User } from '../../../gateway/access/user.js';
import type { ApiRequest, RequestHandler } from '../../../gateway/api-request.js';
import type { GatewayServer } from '../../../gateway/gateway-server.js';
import { upgradeH1 } from '../../../gateway/http/h1-exchange.js';
import type { Backend, Backends } from './backend.js';

export class InProcessBackends implements Backends {
  /** A check needs no I/O and leaves no audit event. */
  readonly recheckMs = 1_000;

  /** `owner` is the user of sessions without a bearer token. If absent, those are anonymous. */
  constructor(
    private readonly gateway: Pick<GatewayServer, 'api' | 'core'>,
    private readonly owner?: User,
  ) {}

  isProxied(target: string): boolean {
    return this.gateway.api.isProxied?.(target) ?? false;
  }

  connect(bearer: string | undefined, clientAddress: string): Backend {
    const { core } = this.gateway;
    const api = this.gateway.api.forClient?.(clientAddress) ?? this.gateway.api;
    const signed = (request: ApiRequest): ApiRequest =>
      bearer === undefined
        ? { ...request, identity: this.owner }
        : { ...request, identity: undefined, headers: { ...request.headers, authorization: `Bearer ${bearer}` } };
    const handler: RequestHandler = {
      handle: (request) => api.handle(signed(request)),
      upgrade: (request, socket, head) => api.upgrade(signed(request), socket, head),
    };
    return {
      handle: (request) => handler.handle(request),
      openWebSocket: async (target, protocol) => openWebSocket(handler, target, protocol),
      async identify() {
        await core.server.deps.accessLease?.held();
        const request = { method: 'GET', target: '/', headers: {}, body: undefined, identity: undefined };
        const user = await core.authenticator.authenticate(signed(request));
        if (!user) throw new UnauthorizedError();
        return user;
      },
      async authorize(attributes) {
        const decision = await core.server.deps.authorizer.authorize(attributes);
        if (!decision.allowed) throw denialError(decision, attributes);
      },
    };
  }
}

/** Connects through memory, so that exec takes the same path as for any other client. */
function openWebSocket(handler: RequestHandler, target: string, protocol: string): WebSocket {
  const [client, served] = duplexPair();
  closeWith(client, served);
  closeWith(served, client);
  createServer()
    .on('upgrade', (message, socket, head) => void upgradeH1(handler, message, socket, head, undefined))
    .emit('connection', served);
  return new WebSocket(`ws://localhost${target}`, protocol, {
    createConnection: () => client as Socket,
    headers: { 'user-agent': 'troupe-dashboard' },
    perMessageDeflate: false,
  });
}

/** As with a socket, `side` can still read what `other` wrote before it closed. */
function closeWith(side: Duplex, other: Duplex): void {
  other.once('close', () => {
    if (side.readableEnded || side.writableLength > 0) return void side.destroy();
    side.once('end', () => side.destroy());
    side.push(null);
  });
}
