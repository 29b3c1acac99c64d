import test from 'ava';
import { connectNatsBus, type NatsBus } from '../../bus/nats-bus.js';
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { findServer } from '../harness/programs/debian-binary.js';
import { NatsServer } from '../harness/cluster/nats-server.js';
import { busContract } from './bus.js';
import { alone } from './bus-stages.js';

const found = findServer('nats-server');
let server: NatsServer;
let clusters = 0;

test.before(async () => {
  if (found.binary) server = await NatsServer.start();
});

test.after.always(async () => server?.remove());

const connect = (cluster: string, identity: BusIdentity): Promise<NatsBus> =>
  connectNatsBus({
    cluster,
    identity,
    servers: [server.url],
    clock: new SystemClock(),
    random: new SystemRandom(),
    turn: new SystemTurn(),
  });

/** Each check uses its own cluster name, so that all can share one server. */
async function processes(...identities: readonly BusIdentity[]): Promise<readonly NatsBus[]> {
  const cluster = `c${++clusters}`;
  return Promise.all(identities.map((identity) => connect(cluster, identity)));
}

const [a, b, c] = ['a', 'b', 'c'].map((name): BusIdentity => ({ role: 'host', name }));

for (const [promise, check] of Object.entries(busContract)) {
  if (found.binary === undefined) {
    test.skip(`NATS (skipped: ${found.why}): ${promise}`, () => {});
    continue;
  }

  test(`three processes on NATS: ${promise}`, async (t) => {
    const buses = await processes(a!, b!, c!);
    const [caller, serving, other] = buses;
    // The server answers a round trip only after it has forwarded all earlier messages. The second round ensures that
    // the receivers have them.
    const settled = async () => {
      for (let round = 0; round < 2; round++) {
        await new Promise((resolve) => setImmediate(resolve));
        for (const bus of buses) await bus.roundTrip(5_000);
      }
    };
    await check({ caller: caller!, server: serving!, other: other!, settled });
    t.deepEqual(
      buses.map((bus) => bus.stats()),
      buses.map(() => ({ pendingAsks: 0, dropped: 0, failures: 0 })),
    );
    await Promise.all(buses.map((bus) => bus.close()));
  });

  test(`one process on NATS: ${promise}`, async (t) => {
    const [bus] = await processes(a!);
    await check(alone(bus!));
    await bus!.close();
    t.pass();
  });
}
