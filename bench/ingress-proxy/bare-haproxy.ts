/** Two handwritten HAProxy configurations: a backend that serves a page, and a minimal proxy for its one host. */
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { PIPE_NUMBER } from '../../node-agent/ingress-proxy/requests/request-pipe.js';
import { LOGGED_HEADERS } from '../../node-agent/ingress-proxy/requests/request-line.js';

const TIMEOUTS = ['timeout connect 5s', 'timeout client 60s', 'timeout server 60s'];
const PAGE_BYTES = 1_024;

/** The ingress proxy's log format, with the rule name hard-coded instead of looked up. */
const LOG_LINE = '%ci - - [%trg] %{+Q}r %ST %B %{+Q}hrl %Ta cart %s %ts';

const filed = (...lines: readonly string[]) => ['defaults', 'mode http', ...TIMEOUTS, ...lines, ''].join('\n');

/** Responds to every request with 1 kB. */
export const pageAt = (port: number): string =>
  filed(
    'frontend page',
    `bind 127.0.0.1:${port}`,
    `http-request return status 200 content-type text/plain string ${'x'.repeat(PAGE_BYTES)}`,
  );

/** Has the same access log, headers and retries as the ingress proxy, but matches the host and path with ACLs. */
export const proxyAt = (port: number, host: string, to: number): string =>
  filed(
    `log fd@${PIPE_NUMBER} len 4096 format raw local0`,
    `log-format '${LOG_LINE}'`,
    'timeout http-request 10s',
    'timeout http-keep-alive 75s',
    'option idle-close-on-response',
    'option http-restrict-req-hdr-names delete',
    'option redispatch 1',
    'retries 5',
    'retry-on conn-failure empty-response',
    'frontend web',
    `bind 127.0.0.1:${port}`,
    ...LOGGED_HEADERS.map((name) => `capture request header ${name} len 256`),
    'http-request set-header X-Forwarded-For %[src]',
    'http-request set-header X-Real-IP %[src]',
    'http-request set-header X-Forwarded-Proto http',
    'http-request set-header X-Forwarded-Host %[req.hdr(host)]',
    `http-request set-header X-Forwarded-Port ${port}`,
    'http-request del-header Forwarded',
    'http-request disable-l7-retry unless { method GET HEAD OPTIONS PUT DELETE }',
    `use_backend shop if { hdr(host) -i ${host} } { path_beg /cart }`,
    'backend shop',
    `server one 127.0.0.1:${to}`,
  );

/**
 * `log` is the file descriptor for the access log. HAProxy runs in its own session, like the ingress proxy: Linux
 * divides busy CPUs among sessions, so it would get less CPU in the session of its clients.
 */
export function startBare(program: string, file: string, text: string, log: number): ChildProcess {
  writeFileSync(file, text);
  const child = spawn(program, ['-db', '-f', path.basename(file)], {
    cwd: path.dirname(file),
    stdio: ['ignore', 'ignore', 'inherit', log],
    detached: true,
  });
  process.once('exit', () => child.kill());
  return child;
}
