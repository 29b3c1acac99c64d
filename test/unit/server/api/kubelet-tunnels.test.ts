/** A node's relay and a gateway's end of it, with real sockets. */
import { once } from 'node:events';
import { get } from 'node:https';
import { connect } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { nodeStreamSubject, nodeUpSubject } from '../../../../bus/subjects.js';
import { makeCertificate } from '../../../../gateway/access/certificate.js';
import { textResponse } from '../../../../gateway/respond.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { KubeletTunnels } from '../../../../server/api/kubelet-tunnels.js';
import { openKubeletRelay } from '../../../../server/node/kubelet-relay.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const random = new SystemRandom();
const host = '127.0.0.1';
const wanted = { node: 'n', address: host, port: 0 };

function createCertificates() {
  const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(9999, 0) };
  const ca = makeCertificate({ ...validity, commonName: 'ca', use: 'ca', serial: random.bytes(16) });
  return { ca, server: ca };
}

async function start(t: ExecutionContext) {
  const bus = new MemoryBus();
  const logged: string[] = [];
  const log = (_fields: object, message: string) => void logged.push(message);
  const deps = { bus, random, clock: new ManualClock(), logger: { ...silentLogger, warn: log, error: log } };
  const { port, tunnel } = (await openKubeletRelay(wanted, deps))!;
  const state = { certificates: createCertificates(), kubeletEndpoint: { Port: port } };
  const status = { addresses: [{ type: 'InternalIP', address: host }], daemonEndpoints: state };
  const tunnels = new KubeletTunnels({
    bus,
    random,
    certificates: () => state.certificates,
    readNode: async () => ({ status }) as unknown as Node,
    handlerOf: () => ({ handle: async () => textResponse(200, 'ok'), upgrade: async () => {} }),
  });
  bus.serve(nodeUpSubject('n'), ({ message }) => tunnels.accept({ node: 'n', ...(message as { id: string }) }));
  bus.serveStreams(nodeStreamSubject('n'), (open, stream) => void tunnel.join((open as { id: string }).id, stream));
  t.teardown(() => tunnels.stop().then(() => tunnel.close()));
  const target = () => ({ host, port, ca: state.certificates.ca.certificatePem });
  const statusOf = async (path: string, servername = ''): Promise<number> => {
    const [response] = await once(get({ ...target(), path, servername, agent: false }), 'response');
    return response.resume().statusCode;
  };
  return { deps, logged, port, state, tunnels, target, statusOf };
}

test("the certificate is valid for the node's address and name, and not for the API", async (t) => {
  const { statusOf } = await start(t);
  t.deepEqual([await statusOf('/metrics/resource'), await statusOf('/pods?a=b', 'n')], [200, 200]);
  await t.throwsAsync(statusOf('/pods', 'kubernetes'), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});

test('requests for paths of the API never reach the node', async (t) => {
  const { statusOf } = await start(t);
  for (const path of ['/', '/api/v1/secrets', '/apis', '/openid/v1/jwks']) t.is(await statusOf(path), 404, path);
});

test('the certificate follows a new CA while another connection stays open', async (t) => {
  const { state, tunnels, target, statusOf } = await start(t);
  const held = connect(target());
  await once(held, 'secureConnect');
  state.certificates = createCertificates();
  tunnels.renew();
  t.is(await statusOf('/metrics'), 200);
  held.destroy();
});

test('a connection that the gateway refuses is reset, and only the first is logged', async (t) => {
  const { state, statusOf, logged } = await start(t);
  state.kubeletEndpoint.Port = 0;
  for (const path of ['/healthz', '/metrics']) await t.throwsAsync(statusOf(path));
  t.is(logged.length, 1);
});

test('the port stays closed on a node that only dials out, or if it is in use', async (t) => {
  const { deps, port, logged } = await start(t);
  t.is(await openKubeletRelay(wanted, { ...deps, tunnelsApi: true }), undefined);
  t.is(await openKubeletRelay({ ...wanted, port }, deps), undefined);
  t.regex(logged.join(), /only makes outbound connections,failed to open/);
});
