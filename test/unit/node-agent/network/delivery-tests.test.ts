import test from 'ava';
import { DeliveryTests } from '../../../../node-agent/network/balancers/delivery-tests.js';

function aNetwork() {
  const network = { nowMs: 0, isPeerUp: true, delivered: new Set<string>(), probes: 0, reports: [] as string[] };
  const tests = new DeliveryTests({
    clock: { monotonic: () => network.nowMs },
    peers: () => ['peer'],
    async answers(_, source) {
      network.probes++;
      return network.isPeerUp && (source === undefined || network.delivered.has(source));
    },
    onChange: (addresses) => void network.reports.push(addresses.join()),
  });
  const later = (...held: string[]) => {
    network.nowMs += 20_000;
    return tests.update(held);
  };
  return { network, later };
}

test('an address is reported after two failures, until it is delivered or released', async (t) => {
  const { network, later } = aNetwork();
  await later('a', 'b');
  t.deepEqual(network.reports, []);
  await later('a', 'b');
  network.delivered.add('a');
  await later('a', 'b');
  await later('a');
  t.deepEqual(network.reports, ['a,b', 'b', '']);
});

test('a delivered address is tested once', async (t) => {
  const { network, later } = aNetwork();
  network.delivered.add('a');
  for (let i = 0; i < 3; i++) await later('a');
  t.deepEqual([network.probes, network.reports], [2, []]);
});

test('a peer that answers nobody proves nothing, and is asked again', async (t) => {
  const { network, later } = aNetwork();
  network.isPeerUp = false;
  for (let i = 0; i < 3; i++) await later('a');
  t.deepEqual(network.reports, []);
  network.isPeerUp = true;
  for (let i = 0; i < 2; i++) await later('a');
  network.isPeerUp = false;
  await later('a');
  t.deepEqual(network.reports, ['a']);
});
