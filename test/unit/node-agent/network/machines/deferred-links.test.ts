import test from 'ava';
import type { PodInterfaces } from '../../../../../node-agent/containers/pod-interfaces.js';
import { DeferredLinks } from '../../../../../node-agent/network/machines/deferred-links.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const linksWith = (address: string) => {
  const held: string[] = [];
  const links: PodInterfaces = {
    allocate: () => address,
    releaseAddress: () => {},
    hold: (sandbox, of) => void held.push(`${sandbox} ${of}`),
    release: () => {},
    join: async () => {},
    rejoin: async () => {},
  };
  return { links, held };
};

test('a pod waits for the pod CIDR of its node, and the addresses of existing pods stay reserved', async (t) => {
  const late = new DeferredLinks(new ManualClock(), () => t.fail());
  late.hold('old', '172.17.0.2');
  late.hold('gone', '172.17.0.3');
  late.release('gone');
  const waiting = late.allocate();
  const { links, held } = linksWith('10.208.1.2');
  late.use(links);
  t.is(await waiting, '10.208.1.2');
  t.deepEqual(held, ['old 172.17.0.2']);
});

test('without a pod CIDR, pods fall back to the Docker network with one warning until a CIDR arrives', async (t) => {
  const clock = new ManualClock();
  let said = 0;
  const late = new DeferredLinks(clock, () => void said++);
  const waiting = late.allocate();
  await clock.advance(20_000);
  t.is(await waiting, undefined);
  t.is(await late.allocate(), undefined);
  t.is(said, 1);
  late.use(linksWith('10.208.1.2').links);
  t.is(await late.allocate(), '10.208.1.2');
});
