import test from 'ava';
import { findSwitchRefusal } from '../../../../fleet/upgrade/prepare-control-plane.js';

const version = (text: string, format = 4) => ({ version: text, format, formatOldest: 1 });
const [older, previous, own] = [version('0.2.0'), version('0.3.0'), version('0.4.0')];
const storeWith = (format: number, ...versions: (string | undefined)[]) => ({
  format,
  clients: versions.map((one, i) => ({ role: 'gateway' as const, name: `m${i + 1}`, version: one, format: 4 })),
});

test('a node switches between this release and the previous one, also while the store is down', (t) => {
  for (const state of [storeWith(4, '0.3.0', '0.4.0'), storeWith(3, '0.3.0'), undefined]) {
    t.is(findSwitchRefusal(previous, own, state), undefined);
    t.is(findSwitchRefusal(own, previous, state), undefined);
  }
});

test('an upgrade is refused beside older processes, and from an older version', (t) => {
  t.regex(findSwitchRefusal(previous, own, storeWith(4, '0.3.0', '0.2.0', undefined))!, /\(gateway m2, gateway m3\)/);
  t.regex(findSwitchRefusal(older, own, undefined)!, /\(this node\): upgrade .* to 0\.3\.0 first$/);
});

test('a node does not return to a version that is too old for its peers or for the store', (t) => {
  t.regex(findSwitchRefusal(previous, older, undefined)!, /cannot return to a version before 0\.3\.0/);
  t.regex(findSwitchRefusal(version('0.5.0', 5), own, storeWith(5, '0.5.0'))!, /supports formats only up to 4/);
});
