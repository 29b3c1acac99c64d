import test from 'ava';
import { isAssigned } from '../../../../node-agent/network/machine-routes.js';

const TABLES: Record<string, string> = {
  '/proc/net/fib_trie': `Local:
  +-- 192.0.2.0/24 2 0 2
     |-- 192.0.2.0
        /24 link UNICAST
     |-- 192.0.2.21
        /32 host LOCAL
     |-- 192.0.2.255
        /32 link BROADCAST
`,
  '/proc/net/if_inet6': '20010db8000000000000000000000001 02 40 00 80     eth0\n',
};

test("the kernel's tables show the addresses of an interface without a carrier, and no others", (t) => {
  const addresses = ['192.0.2.0', '192.0.2.2', '192.0.2.21', '192.0.2.255', '2001:db8::1', '2001:db8::2', 'm1'];
  const assigned = addresses.filter((address) => isAssigned(address, (file) => TABLES[file]!));
  t.deepEqual(assigned, ['192.0.2.21', '2001:db8::1']);
});
