import { once } from 'node:events';
import { createServer } from 'node:net';
import test from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { LocalServer } from '../../../../server/dependencies/local-server.js';
import { waitFor } from '../../../harness/deadlines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a server whose port was taken while it was down restarts on another', async (t) => {
  const clock = new ManualClock();
  const server = new LocalServer({ program: 'sh', port: 0, clock, logger: silentLogger });
  t.teardown(() => server.stop());
  // The script gets the listen address as its $0, and reports it as its last words.
  await server.start(['-c', 'echo "$0" >&2; exit 1']);
  const first = server.address;
  await waitFor(() => server.error?.endsWith(`=${first}`));
  const other = createServer().listen(server.port, '127.0.0.1');
  t.teardown(() => void other.close());
  await once(other, 'listening');
  await clock.advance(60_000);
  await waitFor(() => server.address !== first && server.error?.endsWith(`=${server.address}`));
  t.not(server.address, first);
});
