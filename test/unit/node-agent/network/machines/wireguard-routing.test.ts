import test from 'ava';
import type { Transport } from '../../../../../node-agent/network/machines/peer-routes.js';
import { hopsTo, wireguardPeers } from '../../../../../node-agent/network/machines/wireguard-routing.js';
import { parseIpRange } from '../../../../../schemas/go/ip-address.js';

const known = (number: number, transport: Transport, { isLost = false, isHub = false } = {}) => ({
  peer: {
    range: parseIpRange(`10.208.${number}.0/24`)!,
    machine: `10.0.0.${number}`,
    next: undefined,
    key: `key-${number}`,
    isHub,
  },
  choice: {
    state: { transport, setUp: new Set<Transport>(transport === 'link' ? ['link'] : ['tunnel', 'wireguard']), isLost },
  },
});

const lost = known(4, 'tunnel', { isLost: true });
const hubs = [known(3, 'link', { isHub: true }), known(2, 'wireguard', { isHub: true })];

test('an unreachable node is relayed through the first reachable control-plane node', (t) => {
  const dead = known(1, 'tunnel', { isLost: true, isHub: true });
  const hops = hopsTo([lost, ...hubs, dead], false);
  t.deepEqual([...hops.keys()], [lost.peer, dead.peer]);
  for (const hop of hops.values()) t.deepEqual(hop, { peer: hubs[1]!.peer, transport: 'wireguard' });
});

test('worker nodes do not relay, and control-plane nodes do not use a relay', (t) => {
  t.is(hopsTo([lost, known(5, 'link')], false).size, 0);
  t.is(hopsTo([lost, ...hubs], true).size, 0);
});

test('the pod CIDR of a relayed node moves to the relay, while the node itself stays a WireGuard peer', (t) => {
  const all = [known(2, 'wireguard', { isHub: true }), lost, known(5, 'link')];
  t.deepEqual(
    [...wireguardPeers(all, hopsTo(all, false))],
    [
      ['key-2', { machine: '10.0.0.2', ranges: ['10.208.2.0/24', '10.208.4.0/24'] }],
      ['key-4', { machine: '10.0.0.4', ranges: [] }],
    ],
  );
});
