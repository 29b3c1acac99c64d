import test from 'ava';
import { findUpgradeBlocker } from '../../../../fleet/upgrade/finish-upgrade.js';

const host = (name: string, format: number) => ({ role: 'host', name, format }) as const;

test('an upgrade can finish only when every control-plane node reports support for the format', (t) => {
  const machines = ['m1', 'm2'];
  t.is(findUpgradeBlocker(2, [host('m1', 2), host('m2', 3)], machines), undefined);
  t.regex(findUpgradeBlocker(2, [host('m1', 2), host('m2', 1)], machines)!, /format 2 is not supported by host m2:/);
  const gateway = { role: 'gateway', name: 'm2', format: 2 } as const;
  t.regex(findUpgradeBlocker(2, [host('m1', 2), gateway], machines)!, /no host on m2 reports its version/);
});
