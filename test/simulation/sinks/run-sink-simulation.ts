/**
 * Simulates two nodes that ship logs to a bulk engine and an OTLP receiver, while agents and the control plane crash,
 * links are cut and the engines misbehave. The seed selects whether nodes send directly, and the length of an outage.
 */
// The product imports these on first use, which would take real time in the middle of a run.
import '../../../features/logs/controller/sink-monitor.js';
import '../../../features/logs/relay/sink-relay.js';
import '../../../features/logs/shipping/shippers.js';
import { createEngine } from '../../../features/logs/engines/connect-engine.js';
import { LOG_SINK_TYPE, type LogSink } from '../../../schemas/log-sinks/log-sink.js';
import { logSinkDefinition } from '../../../schemas/log-sinks/log-sink-definition.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { ApiClient } from '../api-client.js';
import { Cluster } from '../cluster.js';
import type { SeedReport } from '../simulation-kinds.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { World } from '../../../simulator/world/world.js';
import { CONFLICT_KEY, SimEngine, TOKEN } from './sim-engine.js';
import { SinkMachine } from './sink-machine.js';

const STEP_MS = 5_000;
/** Longer than the longest pause between attempts, a request that hangs, and the interval of the status. */
const SETTLE_MS = 150_000;
const SIX_HOURS_MS = 6 * 3_600_000;
const RUNS = ['web', 'db', 'private'];
const types = ['OpenSearch', 'OTLP'] as const;

export async function runSinkSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const onUnhandled = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  process.on('unhandledRejection', onUnhandled);
  try {
    return await new SinkRun(world).run();
  } finally {
    process.off('unhandledRejection', onUnhandled);
  }
}

class SinkRun {
  readonly #cluster: Cluster;
  readonly #client: ApiClient;
  readonly #random: SeededRandom;
  readonly #faults = new Map<string, number>();
  readonly #engines: Readonly<Record<string, SimEngine>>;
  readonly #machines: readonly SinkMachine[];
  /** What every engine must hold in the end, as `node text`. */
  readonly #expected = new Set<string>();
  #serial = 0;

  constructor(private readonly world: World) {
    this.#cluster = new Cluster(world);
    this.#client = new ApiClient(this.#cluster, 'story');
    this.#random = world.random('story');
    const create = (type: string) => new SimEngine(world.random(type), (fault) => this.#count(fault));
    this.#engines = Object.fromEntries(types.map((type) => [type, create(type)]));
    this.#cluster.connectEngine = (target, credentials, { clock }) =>
      createEngine(target, this.#engines[target.type]!.connect(credentials, clock), clock);
    this.#machines = ['node-1', 'node-2'].map((name) => new SinkMachine(name, this.#cluster));
    // Both nodes use the same IDs, which must not make an engine take their lines for duplicates.
    for (const { logs } of this.#machines)
      for (const id of RUNS) logs.add({ id, namespace: id === 'private' ? id : 'default' });
  }

  async run(): Promise<SeedReport> {
    const { world } = this;
    let isOver = false;
    this.#story().then(
      () => (isOver = true),
      (error: Error) => world.fail(error),
    );
    await world.run(() => isOver);
    if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
    const { seed, steps, elapsedMs: virtualMs, failure, trace } = world;
    const commits = this.#cluster.auditor.history.count;
    return {
      seed,
      commits,
      faults: this.#faults,
      steps,
      virtualMs,
      digest: trace.digest(),
      failure,
      lastLines: trace.lines,
    };
  }

  async #story(): Promise<void> {
    const isDirect = this.world.seed % 3 === 0;
    this.#cluster.begin();
    for (const machine of this.#machines) machine.startAgent();
    await this.#createSinks(isDirect ? 'Direct' : 'ControlPlane');
    this.#setEngines('flaky');
    for (let step = 0; step < 30; step++) {
      await this.#write();
      await this.#fault();
      await this.#client.sleep(this.#random.between(100, STEP_MS));
    }
    this.#setEngines('healthy');
    for (const machine of this.#machines) machine.cut = 'none';
    await this.#settle(types);
    await this.#hangOneEngine();
    await this.#goOffline(isDirect);
    await this.#restartIdleAgents();
    if (!isDirect && this.#machines.some(({ hasSeenToken }) => hasSeenToken))
      this.world.broken('credentials stay off the nodes', 'a reply to a node has the token');
  }

  async #createSinks(delivery: string): Promise<void> {
    const definition = { ...logSinkDefinition, metadata: { name: LOG_SINK_TYPE } };
    await this.#post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'engine' },
      stringData: { token: `${TOKEN}\n` },
    };
    await this.#post('/api/v1/namespaces/kube-system/secrets', secret);
    for (const type of types) {
      const spec = { type, url: 'http://engine.test', secretName: 'engine', excludeNamespaces: ['private'], delivery };
      const metadata = { name: type.toLowerCase() };
      await this.#post('/apis/troupe.dev/v1/logsinks', {
        apiVersion: 'troupe.dev/v1',
        kind: 'LogSink',
        metadata,
        spec,
      });
    }
  }

  /** Writes some lines on each node, and an Event. */
  async #write(): Promise<void> {
    for (const { name, logs } of this.#machines) {
      const run = this.#random.pick(RUNS);
      const texts = Array.from({ length: this.#random.pick([1, 5, 150]) }, () =>
        this.#random.chance(0.02)
          ? JSON.stringify({ [CONFLICT_KEY]: ++this.#serial, run })
          : `${run} line ${++this.#serial}`,
      );
      logs.append(run, texts, this.world.nowMs);
      if (run !== 'private') for (const text of texts) this.#expected.add(`${name} ${text}`);
    }
    const name = `event-${++this.#serial}`;
    const involvedObject = { kind: 'Pod', namespace: 'default', name: 'web' };
    await this.#post('/api/v1/namespaces/default/events', {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name },
      involvedObject,
      message: name,
    });
    this.#expected.add(` ${name}`);
  }

  async #fault(): Promise<void> {
    const machine = this.#random.pick(this.#machines);
    const fault = this.#random.pick(['agent crash', 'control plane crash', 'link cut', '', '', '', '', '']);
    if (fault === '') return void (machine.cut = 'none');
    this.#count(fault);
    await this.#client.sleep(this.#random.between(900, 1_400)); // A batch is under way.
    if (fault === 'control plane crash') this.#cluster.arm('step', 1);
    if (fault === 'link cut') machine.cut = this.#random.pick(['down', 'both']);
    if (fault !== 'agent crash') return;
    machine.crashAgent();
    await this.#client.sleep(this.#random.between(100, STEP_MS));
    machine.startAgent();
  }

  async #hangOneEngine(): Promise<void> {
    const [dead, alive] = this.#random.chance(0.5) ? types : ([types[1], types[0]] as const);
    this.#engines[dead]!.state = 'hanging';
    this.#count('engine hangs');
    for (let step = 0; step < 5; step++) {
      await this.#write();
      await this.#client.sleep(2 * STEP_MS);
      this.#checkStored(alive, 'a dead sink delays no other');
    }
    await this.#client.sleep(SETTLE_MS);
    this.#checkStatus(dead, 'False');
    await this.#write();
    this.#count('control plane crash');
    await this.#client.sleep(3 * STEP_MS);
    this.#cluster.arm('step', 1);
    this.#setEngines('healthy');
    await this.#settle(types);
  }

  /** The archive drops one run's lines meanwhile, which must show as a gap. */
  async #goOffline(isDirect: boolean): Promise<void> {
    const machine = this.#machines[0]!;
    const isLong = this.world.seed % 8 === 2;
    this.#count(isLong ? 'six hours offline' : 'offline');
    machine.cut = 'both';
    if (isDirect) this.#setEngines('hanging');
    machine.logs.append('db', ['dropped before it was sent'], this.world.nowMs);
    machine.logs.drop('db');
    for (let step = 0; step < 3; step++) await this.#write();
    await this.#client.sleep(isLong ? SIX_HOURS_MS : SETTLE_MS);
    machine.cut = 'none';
    this.#setEngines('healthy');
    await this.#settle(types);
    for (const type of types) {
      const hasLine = [...this.#engines[type]!.stored.keys()].some((key) =>
        key.startsWith(`${machine.name} [troupe] lines between`),
      );
      if (!hasLine || !this.#sink(type).status?.gaps) this.world.broken('dropped lines show as a gap', type);
    }
  }

  async #restartIdleAgents(): Promise<void> {
    const before = this.#engines['OTLP']!.received;
    for (const machine of this.#machines) {
      machine.crashAgent();
      machine.startAgent();
    }
    await this.#client.sleep(4 * STEP_MS);
    // Events about the nodes are sent meanwhile.
    if (this.#engines['OTLP']!.received > before + 20)
      this.world.broken('a restarted agent continues from its cursors', 'lines were sent again');
  }

  async #settle(checked: readonly string[]): Promise<void> {
    await this.#client.sleep(SETTLE_MS);
    for (const type of checked) {
      this.#checkStored(type, 'every line is delivered');
      this.#checkStatus(type, 'True');
    }
  }

  #checkStored(type: string, invariant: string): void {
    const { stored } = this.#engines[type]!;
    const missing = [...this.#expected].filter((key) => !stored.has(key));
    if (missing.length > 0)
      this.world.broken(invariant, `${type} lacks ${missing.length} lines, such as "${missing[0]}"`);
    for (const [key, times] of stored) {
      if (key.includes('private')) this.world.broken('only selected logs are sent', `${type} has "${key}"`);
      if (times > 1 && type !== 'OTLP' && this.#expected.has(key))
        this.world.broken('a bulk engine stores each line once', key);
    }
  }

  #checkStatus(type: string, expected: 'True' | 'False'): void {
    const { status } = this.#sink(type);
    const found = ['Ready', 'CaughtUp'].map((name) => conditionOf(status?.conditions, name)?.status);
    if (found.some((value) => value !== expected))
      this.world.broken('the status shows failures and lag', `${type}: ${JSON.stringify(status)}`);
  }

  #sink(type: string): LogSink {
    return this.#cluster.auditor.history.current(LOG_SINK_TYPE).get(type.toLowerCase())!.object as LogSink;
  }

  #setEngines(state: SimEngine['state']): void {
    for (const engine of Object.values(this.#engines)) engine.state = state;
  }

  /** Retries until the object exists. */
  async #post(path: string, body: object): Promise<void> {
    let last: unknown;
    for (let attempt = 0; attempt < 100; attempt++) {
      const answer = (last = await this.#client.request('POST', path, body, 'application/json'));
      if (answer.kind === 'answered' && (answer.code < 300 || answer.code === 409)) return;
      await this.#client.sleep(500);
    }
    throw new Error(`failed to POST ${path}: ${JSON.stringify(last)}`);
  }

  #count(fault: string): void {
    this.#faults.set(fault, (this.#faults.get(fault) ?? 0) + 1);
    this.world.trace.add(`fault: ${fault}`);
  }
}
