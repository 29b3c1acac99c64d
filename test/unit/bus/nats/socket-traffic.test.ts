import test from 'ava';
import { SocketTraffic } from '../../../../bus/nats/socket-traffic.js';

test('the bytes of every socket of a connection are counted once', (t) => {
  const traffic = new SocketTraffic();
  const first = { bytesWritten: 1, bytesRead: 2 };
  traffic.follow(first);
  traffic.follow(first);
  first.bytesRead = 20;
  traffic.follow({ bytesWritten: 100, bytesRead: 300 });
  t.deepEqual(traffic.total, { sentBytes: 101, receivedBytes: 320 });
});
