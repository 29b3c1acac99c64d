/**
 * Runs HAProxy (the argument) in a network namespace of its own, makes an endpoint drop all packets, and prints what
 * the clients saw as JSON.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { BackendPool } from '../../../networking/proxy/backend-pool.js';
import type { ProxyRule, RoutingTable } from '../../../networking/proxy/routing-table.js';
import { runExecutable } from '../../../node-agent/network/executables.js';
import { type EchoEndpoint, IngressProxyFixture } from '../cluster/ingress-proxy-fixture.js';

const host = 'web.example';
const rule: ProxyRule = {
  id: 'web',
  source: 'Ingress/default/web',
  path: { kind: 'prefix', value: '/' },
  action: { kind: 'forward', targets: [{ weight: 1, pool: 'web' }] },
};
const listeners: RoutingTable['listeners'] = [
  { id: 'http-80', port: 80, serves: { protocol: 'HTTP', hosts: [{ name: host, rules: [rule] }] } },
];

execFileSync('busybox', ['ip', 'link', 'set', 'lo', 'up']);
const proxy = await IngressProxyFixture.open(process.argv[2]!);
const [victim, survivor] = [await proxy.end('victim'), await proxy.end('survivor')];

async function serve(endpoints: readonly EchoEndpoint[], more: Partial<BackendPool> = {}): Promise<string> {
  const ends = endpoints.map(({ address, port }) => ({ address, port }));
  const pools = { web: { source: 'default/web', protocol: 'http', ends, ...more } } as const;
  return (await proxy.serve({ listeners, pools, certificates: {} })).applied;
}

async function ask(method: string, agent?: http.Agent): Promise<unknown> {
  const { status, headers } = await proxy.ask({ host, method, ...(agent && { agent }) });
  return status === 200 ? headers['x-end'] : status;
}

/** Drops the packets to the victim that `match` selects, until the returned function is called. */
async function drop(match = ''): Promise<() => Promise<unknown>> {
  const chain = `chain input { type filter hook input priority 0; tcp dport ${victim.port} ${match} drop; }`;
  await runExecutable('nft', [`table inet dead { ${chain}; }`]);
  return () => runExecutable('nft', ['delete table inet dead']);
}

/** The endpoint is removed and its connection is retransmitting, but it still answers. */
async function falseAlarm(): Promise<string> {
  await serve([victim]);
  const accepted = once(victim.server, 'upgrade');
  const headers = { host, connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-key': `${'a'.repeat(22)}==` };
  const request = http.get({ host: '127.0.0.1', port: proxy.ports.http, headers, agent: false });
  const [, socket] = (await once(request, 'upgrade')) as [unknown, Duplex];
  const [{ socket: upstream }] = (await accepted) as [http.IncomingMessage];
  const restore = await drop(`tcp sport ${upstream.remotePort}`);
  const ended = Promise.race([once(socket, 'data'), once(socket, 'close').then(() => ['closed'])]);
  socket.write('echo');
  await serve([survivor]);
  await pause(2_200);
  await restore();
  const [received] = await ended;
  socket.destroy();
  return String(received);
}

/** The requests are put on idle connections to the victim, before it is removed. */
async function idleConnections(): Promise<unknown[]> {
  await serve([victim]);
  const methods = ['GET', 'PUT', 'POST'];
  const agents = methods.map(() => new http.Agent({ keepAlive: true }));
  victim.server.keepAliveTimeout = 0;
  await Promise.all(agents.map((agent) => ask('GET', agent)));
  const restore = await drop();
  const answers = Promise.all(methods.map((method, index) => ask(method, agents[index]).catch(() => 'closed')));
  await pause(200);
  const applied = await serve([survivor]);
  const results = [applied, ...(await answers)];
  await restore();
  return results;
}

async function newConnections(): Promise<unknown[]> {
  await serve([victim, survivor]);
  const restore = await drop();
  const answers = await Promise.all([ask('POST'), ask('POST')]);
  await restore();
  return answers;
}

async function stickySessions(): Promise<unknown[]> {
  const sticky = { affinity: { cookie: 'route' } };
  await serve([victim, survivor], sticky);
  return [await serve([survivor], sticky), await ask('GET'), await serve([victim], sticky), await ask('GET')];
}

const results = {
  idleConnections: await idleConnections(),
  newConnections: await newConnections(),
  falseAlarm: await falseAlarm(),
  stickySessions: await stickySessions(),
};
await proxy.close();
process.stdout.write(JSON.stringify(results), () => process.exit(0));
