/** Two machines in different subnets choose their paths in virtual time, over a link that is cut and loses packets. */
import { EventEmitter } from 'node:events';
import test from 'ava';
import { MachinePaths, type PathPorts } from '../../../../../node-agent/network/machines/machine-paths.js';
import { PROBE_PORT, type Transport, tunnelEnd } from '../../../../../node-agent/network/machines/peer-routes.js';
import { TransportChoice } from '../../../../../node-agent/network/machines/transport-choice.js';
import type { Tunnel } from '../../../../../node-agent/network/machines/tunnel.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { parseIpRange } from '../../../../../schemas/go/ip-address.js';
import { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const RANGES = [parseIpRange('10.1.0.0/24')!, parseIpRange('10.1.1.0/24')!];
const SEEDS = 40;
const TICK_MS = 1_000;

/** The mutation: it does not probe back, hurry, confirm, or wait for its peer before it drops WireGuard. */
function behaveAsReleased(choice: TransportChoice): void {
  choice.recordProbe = () => false;
  choice.replyOn = (transport) => (choice.receivesNoReplies(transport) ? 'no-replies' : 'plain');
  choice.recordReply = (transport, kind) => {
    const isUnchanged = kind === 'no-replies' || transport === 'wireguard';
    TransportChoice.prototype.recordReply.call(choice, transport, isUnchanged ? kind : 'off-wireguard');
    return false;
  };
  Object.defineProperty(choice, 'isSettling', { value: false });
}

class Machine {
  readonly socket = new EventEmitter();
  transport: Transport = 'tunnel';
  hasWireguardPeer = false;
  /** When WireGuard last received from the peer. */
  receivedMs = Number.NEGATIVE_INFINITY;
  /** Its packets do not arrive. */
  isCut = false;
}

class Pair {
  readonly clock = new ManualClock();
  readonly machines = [new Machine(), new Machine()] as const;

  constructor(
    readonly random: SeededRandom,
    private readonly loss: number,
  ) {}

  async start(index: number, isReleased: boolean): Promise<void> {
    const [own, other] = [this.machines[index]!, this.machines[1 - index]!];
    const range = RANGES[index]!;
    const send = (message: Buffer): void => {
      if (own.isCut || this.random.next() < this.loss) return;
      queueMicrotask(() => other.socket.emit('message', message, { address: tunnelEnd(range), port: PROBE_PORT }));
    };
    const ports: PathPorts = {
      kernel: {
        routes: async () => '',
        putTunnel: async () => {},
        putWireguard: async () => {},
        putRoutes: async ([known]) => {
          if (isReleased) behaveAsReleased(known!.choice as TransportChoice);
          own.transport = known!.choice.state.transport;
        },
      },
      bind: async (address) =>
        Object.assign(address === tunnelEnd(range) ? own.socket : new EventEmitter(), { send, close: () => {} }),
    };
    const wireguard = {
      previousPeers: async () => new Map<string, string>(),
      setPeers: async (_: unknown, peers: ReadonlyMap<string, unknown>) => {
        own.hasWireguardPeer = peers.size > 0;
        if (!own.hasWireguardPeer) own.receivedMs = Number.NEGATIVE_INFINITY;
        return new Set(this.clock.monotonic() - own.receivedMs < 40_000 ? ['key'] : []);
      },
    };
    const fixed = { networks: [], mtuBytes: 100, tunnel: {} as Tunnel, mark: '0000001', logger: silentLogger };
    const paths = await MachinePaths.open({ ...fixed, range, wireguard, clock: this.clock }, ports);
    paths.set([{ range: RANGES[1 - index]!, machine: 'peer', next: undefined, key: 'key' }]);
  }

  /** Returns for how long a machine sent through a WireGuard that the other had dropped. */
  async run(durationMs: number): Promise<number> {
    let outageMs = 0;
    for (let ms = 0; ms < durationMs; ms += TICK_MS) {
      await this.clock.advance(TICK_MS);
      const isPaired = this.machines.every(({ hasWireguardPeer }) => hasWireguardPeer);
      if (!isPaired && this.machines.some(({ transport }) => transport === 'wireguard')) outageMs += TICK_MS;
      // Handshakes are repeated every five seconds.
      if (isPaired && this.machines.every(({ isCut }) => !isCut) && this.random.next() < 0.2)
        for (const machine of this.machines) machine.receivedMs = this.clock.monotonic();
    }
    return outageMs;
  }
}

/** A third of the cuts are one-way. `released` is the number of machines that behave as version 0.2.0. */
async function cutAndRestore(
  seed: number,
  loss: number,
  released: number,
): Promise<{ outageMs: number; isSettled: boolean }> {
  const pair = new Pair(new SeededRandom(seed), loss);
  const [first, second] = pair.machines;
  await pair.start(0, released > 0);
  await pair.run(pair.random.next() * 20_000);
  await pair.start(1, released > 1);
  await pair.run(30_000);
  [first.isCut, second.isCut] = [true, seed % 3 !== 0];
  await pair.run(5_000 + pair.random.next() * 120_000);
  [first.isCut, second.isCut] = [false, false];
  const outageMs = await pair.run(180_000);
  const isSettled = pair.machines.every((machine) => machine.transport === 'tunnel' && !machine.hasWireguardPeer);
  return { outageMs, isSettled };
}

const allSeeds = (loss: number, released = 0) =>
  Promise.all(Array.from({ length: SEEDS }, (_, seed) => cutAndRestore(seed, loss, released)));

test('after a cut, no machine sends through a WireGuard that the other has dropped, and both drop it', async (t) => {
  for (const [seed, result] of (await allSeeds(0)).entries())
    t.deepEqual(result, { outageMs: 0, isSettled: true }, `seed ${seed}`);
});

test('packet loss causes no outage', async (t) => {
  for (const [seed, { outageMs }] of (await allSeeds(0.1)).entries()) t.is(outageMs, 0, `seed ${seed}`);
});

test('a peer of version 0.2.0, which drops WireGuard at once, causes an outage of a few seconds at most', async (t) => {
  for (const [seed, { outageMs, isSettled }] of (await allSeeds(0, 1)).entries())
    t.true(outageMs <= 2_000 && isSettled, `seed ${seed}: ${outageMs} ms`);
});

test('the long outage between two machines of version 0.2.0 is detected', async (t) => {
  t.true((await allSeeds(0, 2)).some(({ outageMs }) => outageMs >= 10_000));
});

async function startOnSharedSubnet() {
  const clock = new ManualClock();
  const link = { isUp: true, hasRoutes: false };
  const putRoutes = async (): Promise<void> => {
    if (!link.isUp) throw new Error('Nexthop has invalid gateway');
    link.hasRoutes = true;
  };
  const ports: PathPorts = {
    kernel: { routes: async () => '', putTunnel: async () => {}, putWireguard: async () => {}, putRoutes },
    bind: async () => Object.assign(new EventEmitter(), { send: () => {}, close: () => {} }),
  };
  const networks = [parseIpRange('192.168.0.0/24')!];
  const fixed = { mtuBytes: 100, tunnel: {} as Tunnel, mark: '0000001', logger: silentLogger };
  const paths = await MachinePaths.open({ ...fixed, networks, range: RANGES[0]!, clock }, ports);
  paths.set([{ range: RANGES[1]!, machine: '192.168.0.2', next: '192.168.0.2' }]);
  await clock.advance(1);
  return { clock, link, paths };
}

test('a repair installs the routes within a second of the return of their interface', async (t) => {
  const { clock, link, paths } = await startOnSharedSubnet();
  Object.assign(link, { isUp: false, hasRoutes: false });
  paths.repairRoutes();
  for (let second = 0; second < 3; second++) await clock.advance(TICK_MS);
  link.isUp = true;
  t.false(link.hasRoutes);
  await clock.advance(TICK_MS);
  t.true(link.hasRoutes);
});
