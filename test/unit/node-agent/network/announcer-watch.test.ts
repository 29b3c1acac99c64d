import test from 'ava';
import { AnnouncerWatch } from '../../../../node-agent/network/balancers/announcer-watch.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const MACHINE = '192.0.2.1';

async function aWatch(isOnLocalNetwork = true) {
  const clock = new ManualClock();
  const network = { answers: (_address: string): boolean => true, probes: 0 };
  const watch = new AnnouncerWatch({
    clock,
    probes: {
      async reaches({ address }) {
        network.probes++;
        return network.answers(address);
      },
    },
    rangeOf: () => ({ range: '10.208.1.0/24', machine: MACHINE }),
    isOnLocalNetwork: () => isOnLocalNetwork,
    onChange() {},
  });
  const isGoneAfter = async (ms: number, answers: typeof network.answers) => {
    network.answers = answers;
    for (let passed = 0; passed < ms; passed += 20) {
      await clock.advance(20);
      await new Promise(setImmediate);
    }
    return watch.isGone('a');
  };
  watch.watch(new Set(['a']));
  await isGoneAfter(1_000, () => true);
  return { watch, network, isGoneAfter };
}

test('an announcer is gone from when nothing of it answers until anything does', async (t) => {
  const { isGoneAfter } = await aWatch();
  t.false(await isGoneAfter(5_000, (address) => address === MACHINE), 'only its pod network is broken');
  t.false(await isGoneAfter(5_000, (address) => address !== MACHINE), 'a firewall closes the port');
  t.true(await isGoneAfter(2_000, () => false));
  t.false(await isGoneAfter(500, () => true));
});

test('an announcer on another network is neither probed nor replaced', async (t) => {
  const { isGoneAfter, network } = await aWatch(false);
  t.false(await isGoneAfter(5_000, () => false));
  t.is(network.probes, 0);
});

test('the probes end when the node is no longer a standby', async (t) => {
  const { watch, isGoneAfter, network } = await aWatch();
  watch.watch(new Set());
  network.probes = 0;
  t.false(await isGoneAfter(5_000, () => false));
  t.is(network.probes, 0);
});
