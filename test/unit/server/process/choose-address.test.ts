import test from 'ava';
import { chooseAddress, chooseAddress6, type MachineInterfaces } from '../../../../server/process/choose-address.js';

/** `defaults` maps each interface with a default route to its metric. */
function machine(addresses: Record<string, string>, defaults: Record<string, number> = {}): MachineInterfaces {
  const entryOf = (address: string) => ({ address, family: address.includes(':') ? 'IPv6' : 'IPv4' }) as const;
  const lines = Object.entries(defaults).map(
    ([name, metric]) => `${name}\t00000000\t0100000A\t0003\t0\t0\t${metric}\t00000000\t0`,
  );
  return {
    interfaces: Object.fromEntries(Object.entries(addresses).map(([name, all]) => [name, all.split(' ').map(entryOf)])),
    routes: ['Iface\tDestination', ...lines].join('\n'),
  };
}

const others = { lo: '127.0.0.1', tailscale0: '100.64.0.1', virbr0: '192.168.122.1', podman0: '10.88.0.1' };

test('the interface of the default route with the lowest metric wins, also if it is a bridge', (t) => {
  const all = { ...others, wlan0: '10.0.1.2', 'br-lan': '10.0.0.2' };
  t.is(chooseAddress(machine(all, { wlan0: 600, 'br-lan': 100 }))?.address, '10.0.0.2');
});

test("a VPN's default route loses to the machine's own interface", (t) => {
  t.is(chooseAddress(machine({ tun0: '10.8.0.2', eth0: '10.0.0.2' }, { tun0: 50, eth0: 100 }))?.address, '10.0.0.2');
});

test('without a default route, virtual and link-local interfaces are only a fallback', (t) => {
  t.like(chooseAddress(machine({ ...others, usb0: '169.254.3.1', eth0: '10.0.0.2' })), {
    name: 'eth0',
    isLasting: true,
  });
  t.like(chooseAddress(machine(others)), { name: 'tailscale0', isLasting: false });
  t.is(chooseAddress(machine({ lo: '127.0.0.1 10.200.0.1', docker0: '172.17.0.1' })), undefined);
});

test('an address is kept only while the machine has it', (t) => {
  const both = machine({ ...others, eth0: '10.0.0.2' }, { eth0: 0 });
  t.is(chooseAddress(both, '100.64.0.1')?.address, '100.64.0.1');
  t.is(chooseAddress(both, '10.0.0.9')?.address, '10.0.0.2');
});

test('the IPv6 address is on the interface of the IPv4 address', (t) => {
  const dual = machine({ eth0: '10.0.0.2 fd00::2', eth1: '10.0.1.2 fe80::1 fd01::2' }, { eth0: 0 });
  t.is(chooseAddress6(dual, '10.0.1.2'), 'fd01::2');
});
