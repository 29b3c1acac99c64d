import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { describeHardware, nameOfHardware } from '../../../../fleet/enrolment/hardware-identity.js';
import { isMachineName } from '../../../../schemas/fleet/machine-record.js';

test('boards with the same UUID get different names, which virtual and random MAC addresses do not affect', (t) => {
  const sys = mkdtempSync(path.join(tmpdir(), 'troupe-sys-'));
  t.teardown(() => rmSync(sys, { recursive: true }));
  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(sys, file)), { recursive: true });
    writeFileSync(path.join(sys, file), `${text}\n`);
  };
  const addInterface = (name: string, address: string, type: string, isPhysical: boolean) => {
    write(`class/net/${name}/address`, address);
    write(`class/net/${name}/addr_assign_type`, type);
    if (isPhysical) write(`class/net/${name}/device`, '');
  };
  t.is(describeHardware(sys), '');
  write('class/dmi/id/product_uuid', '0300-0400');
  addInterface('eth0', '3c:00:00:00:00:01', '0', true);
  addInterface('docker0', '02:00:00:00:00:01', '0', false);
  addInterface('wlan0', '06:00:00:00:00:01', '1', true);
  t.is(describeHardware(sys), 'uuid 0300-0400 mac 3c:00:00:00:00:01');
  const name = nameOfHardware(describeHardware(sys));
  t.true(isMachineName(name));
  addInterface('eth0', '3c:00:00:00:00:02', '0', true);
  t.not(nameOfHardware(describeHardware(sys)), name);
});
