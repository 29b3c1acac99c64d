/** Starts the machines and clients, and injects one fault after another. */
import { type ChildProcess, spawn } from 'node:child_process';
import { Agent } from 'node:http';
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { EtcdRegister } from '../../../../fleet/failover/etcd-register.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { storeLocation } from '../../../../runtime/snapshots/redis/store-url.js';
import { primaryConnector } from '../../../../runtime/snapshots/redis/primary-connector.js';
import { type Fleet, type StoreEndpoint, storeEndpoint } from '../../../../schemas/fleet/machines.js';
import { eventually } from '../../../harness/deadlines.js';
import { allMutations } from '../../../simulation/all-mutations.js';
import { type Fault, storeFaults } from './faults.js';
import { type Done, longestPauseMs, setKey, staleReads, WRITERS } from './history.js';
import { DELAY_MS, MachineNetwork, makeNetwork, storeAddress } from './network.js';
import { Tally, type Verdict } from './tally.js';
import { TroupeClient } from './troupe-client.js';
import { type MachineSetup, StoreMachine } from './store-machine.js';

export interface StoreFaults extends MachineSetup {
  readonly faults: number;
  readonly only: string;
  readonly without?: string;
  readonly keep?: true;
  /** One Ethernet with a virtual IP, instead of a cloud's network with a leased port. */
  readonly virtualIp?: true;
  /** Also runs hosts and a gateway as clients of the store. */
  readonly troupe?: true;
  readonly nats: string;
}

const NAMES = ['m1', 'm2', 'm3'];
const OUTSIDE = 'outside';
const PORTS = { redis: 6379, nats: 4222, natsRoutes: 6222, api: 6443, join: 6444, keeper: 2379 };
const WELL_WITHIN_MS = 60_000;
/** Fault durations range from too short to notice to long enough for a failover. The dangerous ones end in between. */
const FAULT_MIN_MS = 200;
const FAULT_MAX_MS = 5_000;
const BEFORE_MS = 300;
/** Clients report their operations with a delay. */
const AFTER_MS = 250;

/** Returns true if there were no lost writes or stale reads or, with a mutation, if the mutation was detected. */
export async function faultsOfStore(options: StoreFaults): Promise<boolean> {
  const folder = mkdtempSync('/var/tmp/troupe-store-');
  try {
    return await new FaultScenario(options, folder).run();
  } finally {
    if (options.keep) console.log(`logs and data: ${folder}`);
    else rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

class FaultScenario {
  readonly #machines: readonly StoreMachine[];
  readonly #register: EtcdRegister;
  readonly #store: StoreEndpoint;
  #done: Done[] = [];
  #clients: ChildProcess[] = [];
  #troupe: TroupeClient | undefined;
  readonly #tally = new Tally();
  readonly #troupeTally = new Tally();

  constructor(
    private readonly options: StoreFaults,
    private readonly folder: string,
  ) {
    const { without, redis, etcd, virtualIp } = options;
    makeNetwork(NAMES.length, !virtualIp);
    const mutation = without && allMutations.find(({ name, by }) => by === 'keepers' && name.includes(without))?.name;
    if (without && !mutation) throw new Error(`no failover mutation has "${without}" in its name`);
    if (mutation) console.log(`mutation: ${mutation}`);
    const networks = NAMES.map((name, i) => new MachineNetwork(name, i + 1, !virtualIp));
    this.#machines = networks.map(
      (network) =>
        new StoreMachine(fleetOf(network.name, networks, virtualIp), network, folder, { redis, etcd, mutation }),
    );
    this.#store = storeEndpoint(this.#machines[0]!.fleet);
    this.#register = new EtcdRegister({
      servers: networks.map(({ address }) => `http://${address}:${PORTS.keeper}`),
      agent: new Agent({ keepAlive: false }),
      cluster: 'lab',
      clock: new SystemClock(),
    });
  }

  async run(): Promise<boolean> {
    for (const machine of this.#machines) machine.start();
    await this.#well();
    this.#clients = [OUTSIDE, ...NAMES].map((name) => this.#client(name));
    if (this.options.troupe)
      this.#troupe = await TroupeClient.start(this.folder, this.options.nats, `redis://${storeLocation(this.#store)}`);
    const { without, only, virtualIp, troupe } = this.options;
    const faults = storeFaults.filter(
      ({ name, stopsKernel }) => name.includes(only) && !(stopsKernel && (virtualIp ?? troupe)),
    );
    if (faults.length === 0) throw new Error(`no fault for these flags has "${only}" in its name`);
    const isKept = () => this.#tally.isValid && this.#troupeTally.isValid;
    for (let round = 1; round <= this.options.faults && (!without || isKept()); round++)
      await this.#strike(round, faults);
    console.log(this.#tally.summary());
    if (this.#troupe) console.log(`through Troupe: ${this.#troupeTally.summary()}`);
    if (!without) return isKept();
    console.log(
      isKept()
        ? 'FAILED: the mutation was not detected, so the check is too weak.'
        : 'PASSED: the mutation was detected.',
    );
    return !isKept();
  }

  /** Injects the next fault and waits for recovery. */
  async #strike(round: number, faults: readonly Fault[]): Promise<void> {
    // Each fault occurs with and without the delay in turn.
    const [pass, index] = [Math.floor((round - 1) / faults.length), (round - 1) % faults.length];
    const isDelayed = (pass + index) % 2 === 1;
    for (const { network } of this.#machines) await network.setDelayed(isDelayed);
    for (const client of this.#clients) client.send(round);
    await this.#written();
    await pause(BEFORE_MS);
    const fault = faults[index]!;
    const ms = FAULT_MIN_MS + Math.random() * (FAULT_MAX_MS - FAULT_MIN_MS);
    const master = await this.#master();
    await fault.strike(this.#machines.find(({ name }) => name === master)!, ms);
    await this.#well();
    await this.#written();
    await pause(AFTER_MS);
    const said = this.#tally.add(await this.#judge(fault.stopsKernel ? [OUTSIDE, master] : []));
    const then = await this.#master();
    console.log(
      `${round}. ${fault.name}${isDelayed ? `, with ${DELAY_MS} ms of delay` : ''} (${master}, ${Math.round(ms)} ms; primary afterwards: ${then}): ${said}`,
    );
    if (this.#troupe) console.log(`   through Troupe: ${this.#troupeTally.add(await this.#troupe.judge())}`);
  }

  #client(name: string): ChildProcess {
    const program = path.join(import.meta.dirname, 'client.js');
    const { hosts, port } = this.#store;
    const line = [process.execPath, program, name, hosts.join(), String(port), [OUTSIDE, ...NAMES].join()];
    const within = name === OUTSIDE ? line : ['ip', 'netns', 'exec', name, ...line];
    const child = spawn(within[0]!, within.slice(1), { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    child.on('message', (done: Done[]) => this.#done.push(...done));
    return child;
  }

  async #master(): Promise<string> {
    for (;;) {
      const { view } = await this.#register.read().catch(() => ({ view: undefined }));
      if (view?.store.kind === 'reign') return view.store.owner;
      await pause(100);
    }
  }

  /** Waits until there is a primary and both replicas are in sync. */
  async #well(): Promise<void> {
    const untilMs = performance.now() + WELL_WITHIN_MS;
    for (let why = ''; ; await pause(100)) {
      why = await this.#whyUnwell().catch((error: Error) => error.message);
      if (why === '') return;
      if (performance.now() > untilMs) throw new Error(`the store did not recover: ${why}`);
    }
  }

  /** Waits for the next acknowledged write of each client. */
  async #written(): Promise<void> {
    const sinceMs = Number(process.hrtime.bigint()) / 1e6;
    for (const client of [OUTSIDE, ...NAMES]) {
      const isNew = ({ kind, by, toMs }: Done) => kind === 'write' && by === client && toMs > sinceMs;
      for (let waitedMs = 0; !this.#done.some(isNew); waitedMs += 100) {
        if (waitedMs > WELL_WITHIN_MS) throw new Error(`the client ${client} can no longer write`);
        await pause(100);
      }
    }
  }

  async #whyUnwell(): Promise<string> {
    const { view } = await this.#register.read();
    if (view?.members.length !== NAMES.length) return `${view?.members.length ?? 0} members`;
    return asked(this.#store, async (redis) => {
      const info = await redis.info('replication');
      const copies = [...info.matchAll(/^slave\d+:.*state=online,offset=[1-9]\d*,lag=[01]\r?$/gm)];
      return /role:master/.test(info) && copies.length === NAMES.length - 1 ? '' : `${copies.length} replicas in sync`;
    });
  }

  async #judge(unprotected: readonly string[]): Promise<Verdict> {
    const done = this.#done;
    this.#done = [];
    const writes = done.filter((one) => one.kind === 'write');
    const names = [OUTSIDE, ...NAMES].flatMap((who) => Array.from({ length: WRITERS }, (_, i) => `${who}${i}`));
    const lost = await patiently(this.#store, async (redis) => {
      let count = 0;
      for (const of of new Set(writes.map((one) => one.round)))
        for (const name of names) {
          const there = new Set(await redis.smembers(setKey(of, name)));
          count += writes.filter(
            (one) => one.round === of && one.name === name && !there.has(String(one.number)),
          ).length;
        }
      return count;
    });
    const stale = staleReads(done).filter(({ by }) => !unprotected.includes(by));
    for (const read of stale.slice(0, 3)) console.log(`  stale: ${JSON.stringify(read)}`);
    return { written: writes.length, lost, stale: stale.length, pauseMs: longestPauseMs(done, OUTSIDE) };
  }
}

/** Retries, because the primary may still be moving. */
const patiently = <T>(store: StoreEndpoint, ask: (redis: Redis) => Promise<T>): Promise<T> =>
  eventually(() => asked(store, ask), { withinMs: WELL_WITHIN_MS, everyMs: 200 });

async function asked<T>({ hosts, port }: StoreEndpoint, ask: (redis: Redis) => Promise<T>): Promise<T> {
  const Connector = primaryConnector(hosts, new SystemClock());
  const redis = new Redis({
    Connector,
    port,
    lazyConnect: true,
    connectTimeout: 1_000,
    retryStrategy: null,
    protocol: 2,
  });
  redis.on('error', () => {});
  try {
    await redis.connect();
    return await ask(redis);
  } finally {
    redis.disconnect();
  }
}

const fleetOf = (machine: string, networks: readonly MachineNetwork[], hasVirtualIp = false): Fleet => ({
  format: hasVirtualIp ? 1 : 3,
  cluster: 'lab',
  clusterId: 'lab',
  machine,
  controlMachines: networks.map(({ name, address }) => ({ name, address })),
  ports: PORTS,
  data: '.',
  ...(hasVirtualIp ? { storeAddress: { address: storeAddress, interface: 'eth0' } } : { storePort: PORTS.redis + 1 }),
});
