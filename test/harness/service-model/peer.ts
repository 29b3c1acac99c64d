/**
 * Runs in one network namespace of a test, and executes commands that it receives as lines of JSON. kernel-node.ts
 * starts it.
 */
import dgram from 'node:dgram';
import { writeFile } from 'node:fs/promises';
import net from 'node:net';
import { createInterface } from 'node:readline';
import { runExecutable } from '../../../node-agent/network/executables.js';
import { NftPolicyRules } from '../../../node-agent/network/policies/nft-policy-rules.js';
import { openIpvs } from '../../../node-agent/network/services/ipvs/open-ipvs.js';
import { NftServiceRules } from '../../../node-agent/network/services/nft-service-rules.js';
import type { PodNetworkConfig, RuleTableConfig } from '../../../node-agent/network/services/rule-table.js';
import type { ServiceDriver } from '../../../node-agent/network/services/service-driver.js';
import type { ServiceRules } from '../../../node-agent/network/services/service-rules.js';
import { deleteStaleFlows } from '../../../node-agent/network/services/stale-flows.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { ManualClock } from '../stage/manual-clock.js';
import type { ProductPolicies } from './product-policies.js';
import { withIpv6 } from './with-ipv6.js';

export type PeerCommand =
  | { readonly do: 'ip'; readonly lines: readonly string[] }
  | { readonly do: 'forward' }
  | ({ readonly do: 'guard' } & ProductPolicies)
  | { readonly do: 'listen'; readonly addresses: readonly string[]; readonly ports: readonly number[] }
  | { readonly do: 'load'; readonly fronts: readonly Frontend[] }
  | { readonly do: 'end flows'; readonly fronts: readonly Frontend[]; readonly left: readonly string[] }
  | {
      readonly do: 'dial';
      readonly address: string;
      readonly port: number;
      readonly waitMs: number;
      readonly from?: number | undefined;
    }
  | { readonly do: 'ask by UDP'; readonly address: string; readonly port: number; readonly from: number };

const driver: ServiceDriver = process.env['TROUPE_SERVICE_DRIVER'] === 'ipvs' ? 'ipvs' : 'nftables';
const four: PodNetworkConfig = {
  pods: '10.200.0.0/16',
  podAddresses: ['10.200.0.10'],
  services: '10.96.0.0/16',
  gateway: '10.200.0.1',
};
const place: RuleTableConfig = { ...four, table: 'troupe-model', driver, six: withIpv6(four) };
const nftables = new NftServiceRules(place, new ManualClock(), silentLogger);
let opened: Promise<ServiceRules> | undefined;
/** Only the peer that acts as the node has rules. */
const rules = (): Promise<ServiceRules> =>
  (opened ??= driver === 'ipvs' ? openIpvs(place.table, nftables) : Promise.resolve(nftables));

/** Throws, because the fallback to a full load would otherwise hide a diff that the kernel rejects. */
const warn = (fields: object, message: string): never => {
  throw new Error(`${message}: ${JSON.stringify(fields)}`);
};
const policies = new NftPolicyRules('troupe-model-policies', new ManualClock(), { ...silentLogger, warn });
let keysBefore: readonly string[] | undefined;

async function guard({ items, held }: ProductPolicies): Promise<void> {
  const keys = items.map(([key]) => key);
  if (keysBefore) await policies.change(new Map(items), new Set([...keysBefore, ...keys]), held);
  else await policies.load(new Map(items), held);
  keysBefore = keys;
}

async function obey(order: PeerCommand): Promise<unknown> {
  switch (order.do) {
    case 'ip':
      return runExecutable('ip', ['-batch', '-'], `${order.lines.join('\n')}\n`);
    case 'forward':
      return forward();
    case 'guard':
      return guard(order);
    case 'listen':
      return listen(order.addresses, order.ports);
    case 'load':
      return (await rules()).load(order.fronts);
    case 'end flows':
      return deleteStaleFlows(order.fronts, order.left);
    case 'dial':
      return dial(order);
    case 'ask by UDP':
      return askByUdp(order.address, order.port, order.from);
  }
}

/** Enables IP forwarding, as Troupe does on a node. */
async function forward(): Promise<void> {
  for (const setting of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding'])
    await writeFile(`/proc/sys/net/${setting}`, '1');
}

/**
 * Each server responds with the address and port at which it was reached. TCP listens on all addresses, and UDP on
 * `addresses`.
 */
async function listen(addresses: readonly string[], ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    const server = net.createServer((socket) =>
      socket.on('error', () => {}).end(`${socket.localAddress?.replace('::ffff:', '')}:${port}`),
    );
    await new Promise<void>((resolve) => server.listen(port, '::', resolve));
    for (const address of addresses) {
      const socket = dgram.createSocket('udp4');
      socket.on('message', (_, { port: to, address: client }) => socket.send(`${address}:${port}`, to, client));
      await new Promise<void>((resolve) => socket.bind(port, address, resolve));
    }
  }
}

function dial({ address: host, port, waitMs, from: localPort }: Extract<PeerCommand, { do: 'dial' }>): Promise<string> {
  return new Promise((resolve) => {
    const socket = net.connect({ host, port, localPort });
    const timer = setTimeout(() => end('dropped'), waitMs);
    const end = (said: string) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(said);
    };
    socket.once('data', (data) => end(data.toString()));
    socket.once('error', ({ code = '' }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED' ? 'refused' : code));
  });
}

async function askByUdp(address: string, port: number, from: number): Promise<string> {
  const socket = dgram.createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(from, resolve));
  socket.send('?', port, address);
  const said = await new Promise<string>((resolve) => {
    socket.once('message', (data) => resolve(data.toString()));
    setTimeout(resolve, 2_000, 'silence');
  });
  socket.close();
  return said;
}

createInterface(process.stdin)
  .on('line', (line) => {
    const { id, order } = JSON.parse(line) as { id: number; order: PeerCommand };
    const say = (answer: object) => process.stdout.write(`${JSON.stringify({ id, ...answer })}\n`);
    obey(order).then(
      (said) => say({ said }),
      (error: Error) => say({ error: error.message }),
    );
  })
  .on('close', () => process.exit());
