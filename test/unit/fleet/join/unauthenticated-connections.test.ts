import { EventEmitter } from 'node:events';
import test from 'ava';
import { UNAUTHENTICATED_MS, UnauthenticatedConnections } from '../../../../fleet/join/unauthenticated-connections.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

class FakeSocket extends EventEmitter {
  isOpen = true;

  constructor(
    readonly remoteAddress: string,
    readonly remotePort: number,
  ) {
    super();
  }

  destroy(): void {
    this.isOpen = false;
    this.emit('close');
  }
}

function withLimit(limit: number) {
  const clock = new ManualClock();
  const connections = new UnauthenticatedConnections(clock, limit);
  let port = 0;
  const connect = (address: string, count: number) => {
    const sockets = Array.from({ length: count }, () => new FakeSocket(address, ++port));
    for (const socket of sockets) connections.add(socket);
    return sockets;
  };
  return { clock, connections, connect };
}

const open = (sockets: readonly FakeSocket[]) => sockets.map(({ isOpen }) => Number(isOpen)).join('');

test('one address may use the whole limit, and each connection that authenticates or closes makes room', (t) => {
  const { connections, connect } = withLimit(4);
  const fleet = connect('192.0.2.1', 6);
  t.is(open(fleet), '111100');
  connections.release(fleet[0]!);
  fleet[1]!.destroy();
  t.is(open(connect('192.0.2.1', 3)), '110');
  t.is(open(fleet), '101100');
});

test('at the limit, other addresses get an equal share from the one with the most connections', (t) => {
  const { connect } = withLimit(6);
  const greedy = connect('::ffff:192.0.2.1', 6);
  const others = [connect('::ffff:192.0.2.2', 2), connect('::ffff:192.0.2.3', 3)];
  t.deepEqual([greedy, ...others, connect('::ffff:192.0.2.1', 1)].map(open), ['000011', '11', '110', '0']);
});

test('the addresses of one IPv6 /64 count as one client', (t) => {
  const { connect } = withLimit(2);
  const addresses = ['2001:db8::1', '2001:db8::1:2:3:4', '2001:db8::2', '2001:db8:0:1::1'];
  t.is(open(addresses.flatMap((address) => connect(address, 1))), '0101');
});

test('a connection that does not authenticate in time is closed', async (t) => {
  const { clock, connections, connect } = withLimit(2);
  const sockets = connect('192.0.2.1', 2);
  connections.release(sockets[0]!);
  await clock.advance(UNAUTHENTICATED_MS);
  t.is(open(sockets), '10');
});
