import test from 'ava';
import { describeLostAddresses } from '../../../../fleet/backup/lost-addresses.js';
import type { MachineRecord } from '../../../../schemas/fleet/machine-record.js';

const own = { name: 'm1', address: '10.0.0.1' };
const record: MachineRecord = { ...own, since: '', keys: {}, settings: { '--node-external-ip': ['203.0.113.7'] } };

test('a restore names the external IP only if it drops it', (t) => {
  t.deepEqual(describeLostAddresses([record], own), []);
  t.regex(describeLostAddresses([record], { ...own, address: '10.0.0.2' }).join(), /--node-external-ip 203\.0\.113\.7/);
});

test('a restore names the command that reopens the public endpoint, also that of another node', (t) => {
  const exposed = { ...record, name: 'm2', publicEndpoint: { port: 9443, address: 'hub.example:443' } };
  t.regex(describeLostAddresses([record, exposed], own).join(), /expose --port 9443 --public-address hub\.example:443/);
});
