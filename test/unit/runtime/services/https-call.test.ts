import test from 'ava';
import { httpsCall } from '../../../../runtime/services/https-call.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { webhookServer } from '../../../harness/servers/webhook-server.js';

const noPodTunnels = { openStream: () => Promise.reject(new Error('no nodes')) };

test("a CA bundle may hold the server's own certificate, as envtest's does, but not another server's", async (t) => {
  const [server, other] = [await webhookServer(t, {}), await webhookServer(t, {})];
  const call = (bundle: string, host = '127.0.0.1') =>
    httpsCall(noPodTunnels, {
      method: 'POST',
      url: `https://${host}:${server.port}/`,
      to: { address: '127.0.0.1', port: server.port },
      tls: { ca: Buffer.from(bundle, 'base64').toString() },
      body: Buffer.from('{"request":{}}'),
      timeoutMs: deadlineFor(),
    });
  t.is((await call(server.leafBundle)).status, 200);
  t.is((await call(server.caBundle)).status, 200);
  await t.throwsAsync(call(other.leafBundle), { message: /certificate signed by unknown authority/ });
  await t.throwsAsync(call(server.leafBundle, 'other.test'), { message: /does not match/ });
});
