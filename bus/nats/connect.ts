/** Opens the initial connection to NATS: authentication, TLS, and the error messages for a failed attempt. */
import {
  type Authenticator,
  type ConnectionOptions,
  credsAuthenticator,
  type NatsConnection,
  nkeyAuthenticator,
  type ReconnectToServerHandler,
  tokenAuthenticator,
} from '@nats-io/nats-core';
import type { BusRandom } from '../ports.js';
import { connect } from './dialing-transport.js';
import type { ProxyVariables } from '../dial/proxy.js';
import { natsLimits } from './limits.js';
import type { ReconnectPolicy } from './reconnect-policy.js';

/** Secrets are passed as values, because the bus reads neither files nor the environment. */
export type BusCredentials =
  | { readonly kind: 'password'; readonly user: string; readonly password: string }
  | { readonly kind: 'token'; readonly token: string }
  /** An NKey seed (`SU…`). */
  | { readonly kind: 'nkey'; readonly seed: string }
  /** The contents of a credentials file: a JWT and its seed. */
  | { readonly kind: 'creds'; readonly text: string };

/** All values are PEM-encoded. They are read for each connection, so a getter can supply a rotated one. */
export interface BusTls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** NATS URLs that change while the process runs. */
interface FollowedServers {
  readonly current: readonly string[];
  /** Calls `listener` after each change. Returns a function that removes it. */
  listen(listener: () => void): () => void;
}

export interface ConnectOptions {
  /** URLs such as `nats://host:4222`, `tls://…` or `wss://…`. Credentials in a URL apply if `credentials` is not set. */
  readonly servers: readonly string[];
  /** Replaces `servers`. */
  readonly followedServers?: FollowedServers | undefined;
  readonly credentials?: BusCredentials | undefined;
  readonly tls?: BusTls | undefined;
  /** Applies to `wss://` URLs only. */
  readonly proxy?: ProxyVariables | undefined;
  /** The connection name that the server's monitoring shows. */
  readonly name: string;
  readonly connectTimeoutMs?: number | undefined;
  /** An agent's back-off. Without it, attempts follow each other quickly, for a fast failover. */
  readonly reconnectPolicy?: ReconnectPolicy | undefined;
}

/** The longest delay of a timer. The NATS client has no option that turns its pings off. */
const NEVER_MS = 2 ** 31 - 1;

/** NATS is unreachable or misconfigured. The message is one line that gives the cause and the fix. */
export class BusUnusableError extends Error {
  override readonly name = 'BusUnusableError';

  constructor(
    message: string,
    /** Whether a retry may succeed without a configuration change, for example because the server is still starting. */
    readonly isRetryable: boolean,
    cause?: unknown,
  ) {
    super(message, { cause });
  }
}

export class CredentialsRefusedError extends BusUnusableError {}

interface Server {
  readonly address: string;
  readonly credentials?: BusCredentials;
  readonly isTls: boolean;
  readonly isWebSocket: boolean;
}

/** After the lookups, waits at most the connect timeout for each server. Rejects with BusUnusableError. */
export async function connectNats(options: ConnectOptions, random: BusRandom): Promise<NatsConnection> {
  const { followedServers } = options;
  const servers = (followedServers?.current ?? options.servers).map(parseServer);
  const credentials = options.credentials ?? servers.find((server) => server.credentials)?.credentials;
  const where = servers.map(({ address }) => address).join(', ');
  const secure = options.tls !== undefined || servers.some(({ isTls }) => isTls);
  const isWebSocket = servers.some((server) => server.isWebSocket);
  if (isWebSocket && !servers.every((server) => server.isWebSocket))
    throw new BusUnusableError(`the NATS URLs for ${where} mix wss:// with other schemes: use one kind`, false);
  const agentOptions = options.reconnectPolicy?.clientOptions(options.connectTimeoutMs);
  const nats = await connect({
    servers: servers.map(({ address }) => address),
    name: options.name,
    ...authOptions(credentials),
    ...(secure && !isWebSocket ? { tls: options.tls ?? {} } : {}),
    // A list of several servers is assumed to be complete. The addresses that servers advertise may be unreachable,
    // such as those of Docker's interfaces.
    ignoreClusterUpdates: servers.length > 1,
    ...(isWebSocket && (await import('./websocket-options.js')).webSocketOptions(options.tls ?? {}, options.proxy)),
    noEcho: true,
    timeout: options.connectTimeoutMs ?? natsLimits.connectTimeoutMs,
    pingInterval: NEVER_MS,
    maxReconnectAttempts: -1,
    reconnectDelayHandler: () => natsLimits.reconnectMs * (1 + random.next()),
    ...agentOptions,
    reconnectToServer: alternateServers(agentOptions?.reconnectToServer),
    ignoreAuthErrorAbort: true, // Keep reconnecting, because passwords are rotated while processes run.
    noAsyncTraces: true,
  }).catch((error: Error) => {
    throw toUnusableError(error, where);
  });
  // The client forgets the servers that it failed to reach before its first connection, and could never move to them.
  if (nats.getServers().length < servers.length) nats.setServers(servers.map(({ address }) => address));
  if (followedServers) followServers(nats, followedServers);
  return checkServerLimits(nats, where);
}

/**
 * Never tries one of several servers twice in a row. The client may otherwise begin with the server that it has just
 * lost, and if that one's machine is dead, wait for the whole connect timeout.
 */
function alternateServers(beforeAttempt: ReconnectToServerHandler | undefined): ReconnectToServerHandler {
  let previous: string | undefined;
  return function (this: ConnectionOptions, pool, info) {
    beforeAttempt?.call(this, pool, info);
    const next = pool.find(({ listen }) => listen !== previous) ?? null;
    if (next) previous = next.listen;
    return next;
  };
}

/** Keeps the connection, unless its server has left the list. */
function followServers(nats: NatsConnection, followed: FollowedServers): void {
  const update = (): void => {
    const addresses = followed.current.map((url) => parseServer(url).address);
    const connected = nats.getServer();
    nats.setServers(addresses);
    if (connected !== '' && !addresses.includes(connected)) nats.reconnect().catch(() => {}); // It may be closing.
  };
  update();
  void nats.closed().then(followed.listen(update));
}

/** Throws BusUnusableError if the text is not a NATS URL. */
function parseServer(text: string): Server {
  const url = URL.parse(text.includes('://') ? text : `nats://${text}`);
  if (!url?.hostname || !['nats:', 'tls:', 'wss:'].includes(url.protocol))
    throw new BusUnusableError(
      `${redactUrl(text)} is not a valid NATS URL: use nats://HOST:PORT, tls://HOST:PORT or wss://HOST:PORT`,
      false,
    );
  const [user, password] = [decodeURIComponent(url.username), decodeURIComponent(url.password)];
  return {
    address: `${url.hostname}:${url.port || (url.protocol === 'wss:' ? 443 : 4222)}`,
    isWebSocket: url.protocol === 'wss:',
    isTls: url.protocol === 'tls:',
    ...(user && password ? { credentials: { kind: 'password', user, password } as const } : {}),
    ...(user && !password ? { credentials: { kind: 'token', token: user } as const } : {}),
  };
}

/** Quotes a URL for a message, with its credentials masked. */
const redactUrl = (text: string): string => JSON.stringify(text.replace(/\/\/[^@/]*@/, '//***@'));

function authOptions(
  credentials?: BusCredentials,
): { authenticator: Authenticator } | { user: string; pass: string } | object {
  const utf8 = (text: string) => new TextEncoder().encode(text);
  switch (credentials?.kind) {
    case undefined:
      return {};
    case 'password':
      return { user: credentials.user, pass: credentials.password };
    case 'token':
      return { authenticator: tokenAuthenticator(credentials.token) };
    case 'nkey':
      return { authenticator: nkeyAuthenticator(utf8(credentials.seed.trim())) };
    case 'creds':
      return { authenticator: credsAuthenticator(utf8(credentials.text)) };
  }
}

const WRONG_TIME = /CERT_NOT_YET_VALID|CERT_HAS_EXPIRED|not yet valid|certificate has expired/;

function toUnusableError(error: Error, where: string): BusUnusableError {
  // Even a wrong certificate may be temporary here: captive portals and proxies answer for port 443 while a link is down.
  if (error.name === 'WebSocketDialError')
    return new BusUnusableError(
      `failed to connect to NATS at ${where} over WebSocket (${error.message}): check ${WRONG_TIME.test(error.message) ? 'the clocks of both machines' : 'the address, the CA and HTTPS_PROXY'}`,
      true,
      error,
    );
  const cause = `${error.name} ${error.message} ${(error.cause as Error | undefined)?.message ?? ''} ${(error as { code?: string }).code ?? ''}`;
  const unusable = (text: string, isRetryable: boolean) => new BusUnusableError(text, isRetryable, error);
  // NATS closes a connection whose handshake exceeds its timeouts, and so does a link that fails at that moment.
  if (/authentication timeout|disconnected before secure TLS|EPIPE/i.test(cause))
    return unusable(
      `the handshake with NATS at ${where} was interrupted (${error.message}): on a slow link, raise the server's TLS and authorization timeouts`,
      true,
    );
  if (/authorization|authentication|nkeys|credentials|seed/i.test(cause))
    return new CredentialsRefusedError(
      `NATS at ${where} rejected the credentials: check the user and the password, token or key`,
      false,
      error,
    );
  if (WRONG_TIME.test(cause))
    return unusable(`cannot verify NATS at ${where} (${error.message}): check the clocks of both machines`, false);
  if (/tls|ssl|certificate|self.signed|altname|UNABLE_TO|CERT_/i.test(cause))
    return unusable(
      `TLS negotiation with NATS at ${where} failed (${error.message || error.name}): check the CA, the certificate and tls:// in the URL`,
      false,
    );
  if (/unexpected response/i.test(cause))
    return unusable(`the server at ${where} is not a NATS server: check the host and port`, false);
  const reason = /timeout/i.test(cause) ? 'connection timed out' : error.message || 'the connection was closed';
  return unusable(`failed to connect to NATS at ${where} (${reason}): start it, or check the host and port`, true);
}

async function checkServerLimits(nats: NatsConnection, where: string): Promise<NatsConnection> {
  const { max_payload: payloadBytesMax = 0, headers } = nats.info ?? {};
  const reason =
    payloadBytesMax < natsLimits.payloadBytesMin
      ? `limits messages to ${payloadBytesMax} bytes: increase max_payload to at least ${natsLimits.payloadBytesMin} (the default is 1MB)`
      : headers
        ? undefined
        : 'does not support headers and no-responder replies: use version 2.2 or newer';
  if (!reason) return nats;
  await nats.close();
  throw new BusUnusableError(`NATS at ${where} ${reason}`, false);
}
