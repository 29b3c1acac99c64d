import test from 'ava';
import type { Clock } from '../../../../runtime/process/clock.js';
import { JoinCheck } from '../../../../runtime/shards/join-check.js';
import type { HostAnnouncement } from '../../../../schemas/messages/hosts.js';
import { describeMismatches, matchingSettingsOf } from '../../../../server/cluster/matching-settings.js';

const announcement = (incarnation: string, settings?: object) =>
  ({ kind: 'announced', host: 'a', incarnation, settings }) as HostAnnouncement;

/** Time passes at once. `announce` is asked for each period of listening. */
function aCheck(announce: (nowMs: number) => HostAnnouncement | undefined) {
  let nowMs = 0;
  let receive: (message: unknown, subject: string) => void;
  const clock = {
    monotonic: () => nowMs,
    after(ms: number, run: () => void) {
      nowMs += ms;
      const message = announce(nowMs);
      if (message) receive(message, '');
      queueMicrotask(run);
      return { cancel() {} };
    },
  };
  const bus = {
    subscribe(_: string, handler: typeof receive) {
      receive = handler;
      return { unsubscribe() {} };
    },
    roundTrip: async () => {},
  };
  return { check: new JoinCheck(bus, clock as unknown as Clock), clock };
}

const findPeers = (announce: Parameters<typeof aCheck>[0], live: string[]) =>
  aCheck(announce).check.findPeers({ listLive: async () => live });

test('a host waits, and says so once, while it hears none of the hosts of its store', async (t) => {
  const waitOf = async (liveAt: (nowMs: number) => string[]) => {
    const { check, clock } = aCheck((nowMs) => (nowMs >= 60_000 ? announcement('a~1') : undefined));
    const reports: unknown[] = [];
    const leases = { listLive: async () => liveAt(clock.monotonic()), listDisconnected: async () => ['c~1'] };
    await check.waitForHosts('b', leases, (hosts) => reports.push(hosts));
    return [clock.monotonic(), ...reports];
  };
  t.deepEqual(await waitOf(() => ['a~1']), [60_000, ['a']]);
  t.deepEqual(await waitOf((nowMs) => (nowMs < 2_000 ? ['a~1'] : [])), [2_000], 'the other host has died');
  t.deepEqual(await waitOf(() => ['c~1']), [0], 'the other host has lost its bus');
  t.deepEqual(await waitOf(() => ['b~0']), [0], 'the lease is that of its predecessor');
});

test('a host joins alone, or beside hosts that have a lease in its store', async (t) => {
  t.deepEqual(await findPeers(() => undefined, []), []);
  t.like(await findPeers(() => announcement('a~1'), ['a~1']), [{ host: 'a' }]);
});

test('a host does not join hosts that keep running without a lease in its store', async (t) => {
  await t.throwsAsync(
    findPeers(() => announcement('a~1'), ['b~1']),
    { message: /host a .* uses another store/ },
  );
});

test('a host of another store is noticed although it misses most announcements', async (t) => {
  const rarely = (nowMs: number) => (nowMs % 3_000 === 600 ? announcement('a~1') : undefined);
  await t.throwsAsync(findPeers(rarely, []), { message: /uses another store/ });
});

test('a host that has just lost its lease does not count as one of another store', async (t) => {
  t.deepEqual(await findPeers((nowMs) => (nowMs < 2_000 ? announcement('a~1') : undefined), []), []);
  t.like(await findPeers((nowMs) => announcement(nowMs < 2_000 ? 'a~1' : 'a~2'), ['a~2']), [{ incarnation: 'a~2' }]);
});

test('a flag that differs from that of another host gets a warning', (t) => {
  const own = matchingSettingsOf({ clusterCidr: '10.42.0.0/16' }, undefined);
  t.regex(
    String(describeMismatches(own, [announcement('a~1', {})])),
    /--cluster-cidr is 10.42.0.0\/16 here, but not set/,
  );
  t.regex(String(describeMismatches({}, [announcement('a~1', own)])), /--cluster-cidr is not set here/);
  t.deepEqual(describeMismatches(own, [announcement('a~1', own), announcement('a~0')]), []);
});
