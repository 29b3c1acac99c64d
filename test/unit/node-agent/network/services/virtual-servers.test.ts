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

test("the kernel's own table is read", (t) => {
  const servers = serversIn(table);
  t.deepEqual([...servers.keys()], ['-t 10.96.0.5:80', '-u 10.96.0.10:53']);
  t.is(servers.get(name)?.affinitySeconds, 10_800);
  t.deepEqual(servers.get(name)?.endpoints.get('10.200.1.5:8080'), { weight: 1, connections: 5 });
  t.is(servers.get('-u 10.96.0.10:53')?.endpoints.size, 0);
});

test('an end that leaves gets no new clients, and goes once its last has', (t) => {
  const kernel = new Kernel();
  t.deepEqual(after(kernel, front([1, 2])), { 1: 1, 2: 1 });
  kernel.servers.get(name)!.endpoints.set('10.200.1.1:8080', { weight: 1, connections: 1 });
  t.deepEqual(after(kernel, front([2, 3])), { 1: 0, 2: 1, 3: 1 });
  t.deepEqual(after(kernel, front([2, 3])), { 1: 0, 2: 1, 3: 1 });
  kernel.servers.get(name)!.endpoints.set('10.200.1.1:8080', { weight: 0, connections: 0 });
  t.deepEqual(after(kernel, front([2, 3])), { 2: 1, 3: 1 });
  t.deepEqual(after(kernel, front([1, 2, 3])), { 1: 1, 2: 1, 3: 1 });
});

test('one that comes back before it has gone gets clients again, and settings change on the way', (t) => {
  const kernel = new Kernel();
  after(kernel, front([1]));
  t.deepEqual(after(kernel, front([])), { 1: 0 });
  t.deepEqual(after(kernel, front([1], { affinitySeconds: 60 })), { 1: 1 });
  t.is(kernel.servers.get(name)?.affinitySeconds, 60);
  after(kernel, front([]));
  t.is(after(kernel, front([])), undefined, 'nothing is left of a front without ends');
  t.is(after(kernel, front([])), undefined);
});

test('clients of UDP are led to another end at once', (t) => {
  const kernel = new Kernel();
  after(kernel, front([1, 2], { protocol: 'UDP' }));
  t.deepEqual(after(kernel, front([2], { protocol: 'UDP' })), { 2: 1 });
});
