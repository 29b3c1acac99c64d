import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { hostsSubject } from '../../../../bus/subjects.js';
import { UnsupportedHosts } from '../../../../server/api/unsupported-hosts.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a gateway lists a host of an older release until it is upgraded or silent', async (t) => {
  const [bus, clock] = [new MemoryBus(), new ManualClock()];
  const hosts = new UnsupportedHosts(bus, clock);
  const announce = (host: string, more = {}) => bus.publish(hostsSubject, { kind: 'announced', host, ...more });
  announce('old');
  announce('stopped');
  announce('previous', { kubernetesMinor: 37 });
  await clock.advance(6_000);
  announce('old');
  await clock.advance(6_000);
  t.deepEqual(hosts.list(), [{ host: 'old', forMs: 12_000 }]);
  announce('old', { version: '0.4.0' });
  t.deepEqual(hosts.list(), []);
});
