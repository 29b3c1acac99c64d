/**
 * Measures how long a Service change takes to apply on each node of a cluster over NATS. Each simulated node watches
 * Services over its own connection, and one node programs real nftables rules. Run it under `unshare --net`. Prints one
 * line of JSON (`Followed`).
 */
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { connectNatsBus } from '../../bus/nats-bus.js';
import { SimulatedFleet } from '../../node-agent/node/simulated-fleet.js';
import { MachinePorts } from '../../node-agent/network/services/machine-ports.js';
import { NftServiceRules } from '../../node-agent/network/services/nft-service-rules.js';
import { ServiceFollower } from '../../node-agent/network/services/service-follower.js';
import type { ServiceRules } from '../../node-agent/network/services/service-rules.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { Frontend } from '../../networking/services/frontends.js';
import { ClusterProcesses } from '../../test/harness/cluster/cluster-processes.js';
import { ModelledRules, noListeners } from '../../test/simulation/modelled-services.js';
import { targetOf } from '../harness/kubeconfig.js';
import { H2Connection } from '../load/h2-connection.js';
import { post, put } from '../load/request.js';

/** For each change, the milliseconds since the request, including the commit. */
export interface Followed {
  readonly nodes: number;
  /** Time until half of the simulated nodes, and until all of them, have applied the change. */
  readonly halfMs: readonly number[];
  readonly allMs: readonly number[];
  readonly realMs: readonly number[];
}

const NODES = Number(process.env['BENCH_NODES'] ?? 1_000);
const CHANGES = Number(process.env['BENCH_ROUNDS'] ?? 20);
/** Pause between changes, so that they are not batched. */
const CALM_MS = 500;
const DEADLINE_MS = 30_000;
/** Number of nodes that start concurrently. */
const TOGETHER = 50;
const PORT = 80;
const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

/** Maps each node to the time when it applied the latest endpoint. */
let seen = new Map<string, number>();
let wanted = '';

/** Records when the underlying rules have been applied. */
class TimedRules extends ModelledRules {
  constructor(
    private readonly node: string,
    private readonly real?: ServiceRules,
  ) {
    super();
  }

  override async load(fronts: readonly Frontend[]): Promise<void> {
    await this.real?.load(fronts);
    this.#note(fronts);
  }

  override async change(fronts: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    await this.real?.change(fronts, gone);
    this.#note(fronts);
  }

  #note(fronts: readonly Frontend[]): void {
    if (fronts.some(({ ends }) => ends.some(({ address }) => address === wanted)))
      seen.set(this.node, performance.now());
  }
}

async function follow(url: string, name: string, address: string, real?: ServiceRules): Promise<void> {
  const identity = { role: 'agent', name } as const;
  const bus = await connectNatsBus({ cluster: 'troupe', servers: [url], identity, ...ports });
  const fleet = new SimulatedFleet({ bus, logger: silentLogger, ...ports });
  const { agent } = await fleet.add(name);
  void new ServiceFollower({
    feeds: agent.feeds,
    rules: new TimedRules(name, real),
    context: { node: name, addresses: [address] },
    ports: new MachinePorts(noListeners(address)),
    checks: { isHealthy: false, record() {}, stop() {} },
    flows: { deleteStale() {}, stop() {} },
    clock: ports.clock,
    logger: silentLogger,
  });
}

const slice = (address: string) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
  addressType: 'IPv4',
  ports: [{ port: 8_080 }],
  endpoints: [{ addresses: [address] }],
});

async function allHave(): Promise<void> {
  for (const end = Date.now() + DEADLINE_MS; seen.size < NODES + 1; await pause(20))
    if (Date.now() > end) throw new Error(`${NODES + 1 - seen.size} nodes never received ${wanted}`);
}

async function measured(connection: H2Connection): Promise<Followed> {
  const followed = { nodes: NODES, halfMs: [] as number[], allMs: [] as number[], realMs: [] as number[] };
  for (let i = 0; i < CHANGES; i++) {
    await pause(CALM_MS);
    [seen, wanted] = [new Map(), `10.208.1.${i + 2}`];
    const sent = performance.now();
    await put(connection, `${slices}/web`, slice(wanted));
    await allHave();
    followed.realMs.push(seen.get('real')! - sent);
    seen.delete('real');
    const times = [...seen.values()].map((time) => time - sent).sort((a, b) => a - b);
    followed.halfMs.push(times[Math.floor(times.length / 2)]!);
    followed.allMs.push(times.at(-1)!);
  }
  return followed;
}

execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('ip', ['route', 'add', '10.96.0.0/12', 'dev', 'lo']);
const cluster = await ClusterProcesses.start({ hosts: 1 });
try {
  const { url } = cluster.nats;
  const place = {
    pods: '10.208.0.0/24',
    podAddresses: ['10.208.0.2'],
    services: '10.96.0.0/12',
    gateway: '10.208.0.1',
  };
  const table = { ...place, table: 'troupe-bench', driver: 'nftables' } as const;
  const rules = new NftServiceRules(table, ports.clock, silentLogger);
  await rules.load([]);
  await follow(url, 'real', '127.0.0.1', rules);
  for (let first = 0; first < NODES; first += TOGETHER) {
    const numbers = Array.from({ length: Math.min(TOGETHER, NODES - first) }, (_, i) => first + i);
    await Promise.all(numbers.map((i) => follow(url, `n${i}`, `10.0.${i >> 8}.${i & 255}`)));
  }
  const connection = await H2Connection.open(targetOf(cluster.kubeconfig));
  wanted = '10.208.1.1';
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports: [{ port: PORT }] } };
  await post(connection, '/api/v1/namespaces/default/services', service);
  await post(connection, slices, slice(wanted));
  await allHave();
  process.stdout.write(`${JSON.stringify(await measured(connection))}\n`);
  connection.close();
} finally {
  await cluster.stop();
}
process.exit();
