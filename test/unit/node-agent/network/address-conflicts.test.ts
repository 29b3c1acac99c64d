import test from 'ava';
import { AddressConflicts } from '../../../../node-agent/network/balancers/address-conflicts.js';

const [ADDRESS, PRINTER] = ['192.0.2.240', '02:00:00:00:00:01'];
const HELD: ReadonlyMap<string, string> = new Map([[ADDRESS, 'eth0']]);

/** Returns a function that lets time pass, answers the probes as given, and returns the reported holder. */
function startProbing(): (seconds: number, answer?: string | Error, held?: typeof HELD) => Promise<string | undefined> {
  let nowMs = 0;
  let next: string | Error | undefined;
  let reported: ReadonlyMap<string, string> = new Map();
  const conflicts = new AddressConflicts({
    clock: { monotonic: () => nowMs },
    logger: { warn() {} },
    probe: () => (next instanceof Error ? Promise.reject(next) : Promise.resolve(next)),
    onChange: (all) => void (reported = all),
  });
  return async (seconds, answer, held = HELD) => {
    [nowMs, next] = [nowMs + seconds * 1_000, answer];
    await conflicts.update(held);
    return reported.get(ADDRESS);
  };
}

test('a previous holder that still answers for a while is no conflict', async (t) => {
  const after = startProbing();
  t.deepEqual([await after(0, PRINTER), await after(35, PRINTER), await after(25)], [undefined, undefined, undefined]);
});

test('a device that appears later is reported until it is gone, also while probes fail', async (t) => {
  const after = startProbing();
  await after(0);
  await after(600, PRINTER);
  t.is(await after(60, PRINTER), PRINTER);
  t.is(await after(60, new Error('no perl')), PRINTER);
  t.is(await after(60), undefined);
});

test('a conflict ends when the node releases the address', async (t) => {
  const after = startProbing();
  await after(0, PRINTER);
  t.is(await after(60, PRINTER), PRINTER);
  t.is(await after(1, PRINTER, new Map()), undefined);
});
