/** Which server `troupe join` trusts when several return the same data. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findJoinServer } from '../../../fleet/join/join-client.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { hashCaKey } from '../../../schemas/fleet/join-token.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { Fleet } from '../../../schemas/fleet/machines.js';

const fleet: Fleet = {
  format: 1,
  cluster: 'prod',
  clusterId: 'a1',
  machine: 'm1',
  data: '/nowhere',
  controlMachines: [{ name: 'm1', address: '127.0.0.1' }],
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
};

function aCluster(t: ExecutionContext): FleetDirectory {
  const folder = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-door-')), 'fleet.json'));
  t.teardown(() => rmSync(folder.directory, { recursive: true }));
  ensureFleetCertificates(folder, fleet, { clock: new SystemClock(), random: new SystemRandom() });
  return folder;
}

test("join trusts a server whose certificate is from the token's CA, and not one that only repeats its data", async (t) => {
  const [ours, other] = [aCluster(t), aCluster(t)];
  const authorityPem = ours.secret('ca');
  const doorWith = async (folder: FleetDirectory) => {
    const tls = { cert: folder.secret('certificate'), key: folder.secret('key') };
    const server = createServer(tls, (_, response) => response.end(JSON.stringify({ authorityPem, fleet })));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => void server.close());
    const places = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
    const token = { isControl: false, isReplacing: false, id: '', secret: '', untilMs: Infinity, places };
    return findJoinServer({ ...token, authority: hashCaKey(authorityPem) }, Date.now());
  };
  t.deepEqual((await doorWith(ours)).facts.fleet, fleet);
  await t.throwsAsync(doorWith(other), { message: /the connection is being intercepted/ });
});
