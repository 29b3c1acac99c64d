/** Generates the global and defaults sections of HAProxy's configuration. */
import { REQUEST_LINE } from '../requests/request-line.js';
import type { ProxyNodeContext } from './compile-table.js';
import { clientFormat } from './frontend-lines.js';
import { DEFAULT_HEADER_BYTES, DEFAULT_HEADERS } from './proxy-settings.js';
import { PIPE_NUMBER } from '../requests/request-pipe.js';

/** Paths are relative to HAProxy's directory, because a socket path is limited to 107 characters. */
const WORKER_SOCKET = 'worker.sock';

/** How long an old worker keeps its connections, such as WebSockets, after a reload. Each old worker holds 10 MB. */
const LEFT_CONNECTIONS = '1h';

/** The room in each buffer for headers that the proxy adds, such as a client certificate or a user's tokens. */
const ADDED_HEADER_BYTES = 16 * 1_024;

/**
 * The limit of Troupe's systemd units, enough for 130,000 clients. HAProxy allocates 64 bytes for each file that it may
 * open, and a container can inherit a limit of 2^30.
 */
const OPEN_FILES_MAX = 262_144;

/**
 * A connection that is not open by then is tried on another endpoint. The kernel repeats a SYN after one second, so one
 * lost packet does not fail an attempt. The attempts together give an only pod that is overloaded 7.5 s. More of them
 * would also repeat a request that crashes its pod more often.
 */
const CONNECT_LINES = ['  timeout connect 1250ms', '  option redispatch 1', '  retries 5'];

export interface GlobalNeeds {
  /** The backend for requests that match no rule. */
  readonly missing: string;
  /** Client certificates are requested somewhere, so TLS sessions must not be resumed. */
  readonly requestsClientCertificates: boolean;
  /** The largest response header size that a pool requires. */
  readonly headerBytes: number;
  readonly scripts: readonly string[];
}

export const globalLines = (
  { user, settings = {} }: ProxyNodeContext,
  { missing, requestsClientCertificates, headerBytes, scripts }: GlobalNeeds,
): string[] => [
  'global',
  `  stats socket unix@${WORKER_SOCKET} mode 600 level admin`,
  `  log fd@${PIPE_NUMBER} len 4096 format raw local0`,
  ...(user ? [`  uid ${user.uid}`, `  gid ${user.gid}`] : []),
  `  hard-stop-after ${LEFT_CONNECTIONS}`,
  `  fd-hard-limit ${OPEN_FILES_MAX}`,
  '  noreuseport', // Otherwise two processes could share a port, each getting half of the requests.
  `  tune.bufsize ${Math.max(settings.headerBytesMax ?? DEFAULT_HEADER_BYTES, headerBytes) + ADDED_HEADER_BYTES}`,
  `  tune.maxrewrite ${ADDED_HEADER_BYTES}`,
  `  tune.http.maxhdr ${settings.headersMax ?? DEFAULT_HEADERS}`,
  // Never `lua-load`: it takes a global lock, and HAProxy 2.6 crashes when one request uses both kinds.
  ...scripts.map((file) => `  lua-load-per-thread ${file}`),
  '  ssl-default-bind-options ssl-min-ver TLSv1.2',
  '  tune.ssl.default-dh-param 2048',
  ...(requestsClientCertificates ? ['  tune.ssl.cachesize 0'] : []),
  'defaults tcp',
  '  mode tcp',
  ...CONNECT_LINES,
  '  timeout client 1h',
  '  timeout server 1h',
  '  balance roundrobin',
  'defaults',
  '  mode http',
  '  option dontlognull',
  `  log-format '${clientFormat(settings)} ${REQUEST_LINE}'`,
  ...CONNECT_LINES,
  '  timeout client 60s',
  '  timeout server 60s',
  '  timeout http-request 10s',
  '  timeout http-keep-alive 75s',
  '  timeout queue 5s',
  '  timeout tunnel 1h',
  '  option idle-close-on-response', // Close idle connections after a response, not at a reload.
  '  retry-on conn-failure empty-response',
  '  balance roundrobin',
  `  default_backend ${missing}`,
];
