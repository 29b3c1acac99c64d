import test from 'ava';
import { parseUnit } from '../../../../../cli/commands/settings/systemd-unit.js';

test("a process's service is found in either version of cgroups, and a login session has none", (t) => {
  const system = { name: 'troupe.service', scope: [] };
  t.deepEqual(parseUnit('0::/system.slice/troupe.service\n'), system);
  t.deepEqual(parseUnit('4:cpu:/a.service\n1:name=systemd:/system.slice/troupe.service\n'), system);
  const user = '0::/user.slice/user-1000.slice/user@1000.service/app.slice';
  t.deepEqual(parseUnit(`${user}/shop.service\n`), { name: 'shop.service', scope: ['--user'] });
  t.is(parseUnit(`${user}/terminal.scope\n`), undefined);
});
