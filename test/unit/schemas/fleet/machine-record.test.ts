import test from 'ava';
import { isMachineRecord, type MachineRecord } from '../../../../schemas/fleet/machine-record.js';

const bus = `U${'A'.repeat(55)}`;
const record: MachineRecord = { name: 'm4', since: '2026-12-23T00:00:00.000Z', keys: { agent: { bus } } };

test('a machine record with malformed fields, which could inject server configuration, is rejected', (t) => {
  t.true(isMachineRecord(record));
  t.true(isMachineRecord({ ...record, address: 'fd00::1', keys: { host: { bus, store: 'ab'.repeat(32) } } }));
  const wrong: readonly object[] = [
    { name: 'm4\nuser evil on nopass' },
    { name: '../m4' },
    { address: '10.0.0.1" }' },
    { since: 'now' },
    { keys: {} },
    { keys: { agent: { bus: `${bus}, permissions: {}` } } },
    { keys: { host: { bus, store: 'ab ~*' } } },
    { keys: { admin: { bus } } },
  ];
  for (const fields of wrong) t.false(isMachineRecord({ ...record, ...fields }), JSON.stringify(fields));
});
