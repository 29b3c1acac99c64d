import test from 'ava';
import { ApiTunnel } from '../../../../../node-agent/network/machines/api-tunnel.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';

test('each API tunnel listens on its own port, never on 6443, which a gateway may use', async (t) => {
  const doors = [1, 2].map(() => new ApiTunnel(new SystemRandom(), () => Promise.resolve()));
  t.teardown(() => doors.forEach((door) => door.close()));
  const ports = await Promise.all(doors.map((door) => door.open('127.0.0.1')));
  t.is(new Set(ports).size, 2);
  t.false(ports.includes(6443));
});
