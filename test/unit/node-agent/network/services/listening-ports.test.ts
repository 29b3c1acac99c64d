import test from 'ava';
import { portsIn } from '../../../../../node-agent/network/services/listening-ports.js';

const head = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';
const line = (local: string, state = '0A') =>
  `   0: ${local} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000`;
const of = (local: string, state?: string) => portsIn([head, line(local, state), ''].join('\n'), '0A', ['192.0.2.1']);

test('listeners on a node address or on the wildcard address are detected', (t) => {
  t.deepEqual(of('010200C0:0050'), [80]);
  t.deepEqual(of('00000000:0016'), [22]);
  t.deepEqual(of(`${'0'.repeat(32)}:0016`), [22], 'the IPv6 wildcard also accepts IPv4');
  t.deepEqual(of('0000000000000000FFFF0000010200C0:1F90'), [8_080]);
});

test('listeners on loopback or other addresses, and established connections, are ignored', (t) => {
  t.deepEqual(of('0100007F:0050'), []);
  t.deepEqual(of('020200C0:0050'), []);
  t.deepEqual(of('010200C0:0050', '01'), []);
});
