/** Applies the generated ipvsadm commands to a model of the IPVS table, which rejects what the kernel rejects. */
import test from 'ava';
import {
  linesBetween,
  type LoadedEndpoint,
  serverAfter,
  serverName,
  serversIn,
  type VirtualServer,
} from '../../../../../node-agent/network/services/ipvs/virtual-servers.js';
import type { Frontend } from '../../../../../networking/services/frontends.js';

const table = `IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port Forward Weight ActiveConn InActConn
TCP  0A600005:0050 rr persistent 10800 FFFFFFFF
  -> 0AC80105:1F90      Masq    1      2          3
  -> 0AC80106:1F90      Masq    0      0          0
UDP  0A60000A:0035 rr
`;

class Kernel {
  readonly servers = new Map<string, VirtualServer & { readonly endpoints: Map<string, LoadedEndpoint> }>();

  obey(lines: readonly string[]): void {
    for (const line of lines) {
      const [, verb = '', name = '', rest = ''] = /^-(\w) (\S+ \S+) ?(.*)$/.exec(line)!;
      const isNew = verb === 'A';
      const server = this.servers.get(name);
      if (isNew === (server !== undefined)) throw new Error(`the kernel refuses ${line}`);
      const affinitySeconds = Number(/-p (\d+)/.exec(rest)?.[1] ?? 0);
      if (verb === 'D') this.servers.delete(name);
      else if (isNew || verb === 'E')
        this.servers.set(name, { affinitySeconds, endpoints: server?.endpoints ?? new Map() });
      else this.#changeEnd(verb, server!.endpoints, rest, line);
    }
  }

  #changeEnd(verb: string, ends: Map<string, LoadedEndpoint>, rest: string, line: string): void {
    const [, end = '', weight] = /^-r (\S+)(?: -m -w (\d))?$/.exec(rest)!;
    if ((verb === 'a') === ends.has(end)) throw new Error(`the kernel refuses ${line}`);
    if (verb === 'd') ends.delete(end);
    else ends.set(end, { weight: Number(weight), connections: ends.get(end)?.connections ?? 0 });
  }
}

const front = (ends: readonly number[], more: Partial<Frontend> = {}): Frontend => ({
  kind: 'clusterIP',
  address: '10.96.0.5',
  protocol: 'TCP',
  port: 80,
  ends: ends.map((number) => ({ address: `10.200.1.${number}`, port: 8_080 })),
  whenEmpty: 'refuse',
  ...more,
});
const name = serverName(front([]));

const linesFor = (wanted: Frontend, there: VirtualServer | undefined) =>
  linesBetween(serverName(wanted), there, serverAfter(wanted, there));

/** Applies a frontend and returns the weight of each endpoint. */
function after(kernel: Kernel, wanted: Frontend): Record<string, number> | undefined {
  const server = serverName(wanted);
  kernel.obey(linesFor(wanted, kernel.servers.get(server)));
  const ends = kernel.servers.get(server)?.endpoints;
  return ends && Object.fromEntries(Array.from(ends, ([end, { weight }]) => [end.split(/[.:]/)[3]!, weight]));
}

test('the IPVS table of the kernel is parsed', (t) => {
  const servers = serversIn(table);
  t.deepEqual([...servers.keys()], ['-t 10.96.0.5:80', '-u 10.96.0.10:53']);
  t.is(servers.get(name)?.affinitySeconds, 10_800);
  t.deepEqual(servers.get(name)?.endpoints.get('10.200.1.5:8080'), { weight: 1, connections: 5 });
  t.is(servers.get('-u 10.96.0.10:53')?.endpoints.size, 0);
});

test('a removed endpoint gets weight 0, and is deleted once it has no connections', (t) => {
  const kernel = new Kernel();
  t.deepEqual(after(kernel, front([1, 2])), { 1: 1, 2: 1 });
  kernel.servers.get(name)!.endpoints.set('10.200.1.1:8080', { weight: 1, connections: 1 });
  t.deepEqual(after(kernel, front([2, 3])), { 1: 0, 2: 1, 3: 1 });
  t.deepEqual(after(kernel, front([2, 3])), { 1: 0, 2: 1, 3: 1 });
  kernel.servers.get(name)!.endpoints.set('10.200.1.1:8080', { weight: 0, connections: 0 });
  t.deepEqual(after(kernel, front([2, 3])), { 2: 1, 3: 1 });
  t.deepEqual(after(kernel, front([1, 2, 3])), { 1: 1, 2: 1, 3: 1 });
});

test('a draining endpoint that returns gets traffic again, and session affinity is updated in place', (t) => {
  const kernel = new Kernel();
  after(kernel, front([1]));
  t.deepEqual(after(kernel, front([])), { 1: 0 });
  t.deepEqual(after(kernel, front([1], { affinitySeconds: 60 })), { 1: 1 });
  t.is(kernel.servers.get(name)?.affinitySeconds, 60);
  after(kernel, front([]));
  t.is(after(kernel, front([])), undefined, 'a frontend without endpoints is deleted');
  t.is(after(kernel, front([])), undefined);
});

test('a removed UDP endpoint is deleted immediately', (t) => {
  const kernel = new Kernel();
  after(kernel, front([1, 2], { protocol: 'UDP' }));
  t.deepEqual(after(kernel, front([2], { protocol: 'UDP' })), { 2: 1 });
});
