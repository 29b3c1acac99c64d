import net, { type AddressInfo } from 'node:net';
import test from 'ava';
import { HealthChecks } from '../../../../../node-agent/network/services/health-checks.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import type { EndpointItem, EndpointSliceItem, ServiceItem } from '../../../../../schemas/messages/service-feeds.js';

async function freePort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

const service = (healthCheckNodePort: number): ServiceItem => ({
  type: 'LoadBalancer',
  clusterIPs: [],
  ports: [],
  healthCheckNodePort,
});
const slice = (...ends: Partial<EndpointItem>[]): EndpointSliceItem => ({
  service: 'shop/web',
  family: 'IPv4',
  ports: [],
  ends: ends.map((end) => ({ addresses: ['10.1.0.1'], ready: true, node: 'a', ...end })),
});

test('a node with ready local endpoints returns 200 and their count, and otherwise 503', async (t) => {
  const checks = new HealthChecks({ location: { node: 'a', addresses: ['127.0.0.1'] }, logger: silentLogger });
  t.teardown(() => checks.stop());
  checks.isHealthy = true;
  const port = await freePort();
  const ask = () => fetch(`http://127.0.0.1:${port}/healthz`, { headers: { connection: 'close' } });
  const [unready, elsewhere] = [
    { addresses: ['10.1.0.3'], ready: false },
    { addresses: ['10.1.0.4'], node: 'b' },
  ];
  checks.record('shop/web', service(port), [slice({}, { addresses: ['10.1.0.2'] }, unready, elsewhere), slice({})]);
  const answer = await ask();
  t.is(answer.status, 200);
  t.is(answer.headers.get('x-load-balancing-endpoint-weight'), '2');
  t.is(
    await answer.text(),
    `{
\t"service": {
\t\t"namespace": "shop",
\t\t"name": "web"
\t},
\t"localEndpoints": 2,
\t"serviceProxyHealthy": true
}`,
  );
  checks.record('shop/web', service(port), [slice(elsewhere)]);
  t.is((await ask()).status, 503);
  checks.record('shop/web', undefined, []);
  await t.throwsAsync(ask);
});
