/** A paginated list with a restart of Troupe between its pages, both in one process and over NATS and Redis. */
import test, { type ExecutionContext } from 'ava';
import { findServer } from '../../harness/programs/debian-binary.js';
import { NatsServer } from '../../harness/cluster/nats-server.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { RedisServer, whyNoRedis } from '../../harness/cluster/redis-server.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const nats = findServer('nats-server');
const whyNot = whyNoRedis() ?? (nats.binary === undefined ? nats.why : undefined);
const overServers = whyNot === undefined ? test : (title: string) => test.skip(`${title} (${whyNot})`, () => {});

const aConfigMap = (name: string, x: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { paged: 'yes' } }, data: { x } });

async function isContinued(t: ExecutionContext, flags: readonly string[]): Promise<void> {
  const troupe = await startTroupe(t, { flags });
  const first = rawApi(troupe.kubeconfig);
  for (const name of ['a', 'b', 'c', 'd', 'e']) t.is((await first('POST', PATH, aConfigMap(name, 'old'))).status, 201);
  const query = `${PATH}?labelSelector=paged%3Dyes&limit=2`;
  const page = (await first('GET', query)).body;
  t.is((await first('PUT', `${PATH}/c`, aConfigMap('c', 'new'))).status, 200);
  t.is((await first('DELETE', `${PATH}/d`)).status, 200);
  await troupe.restartGateway();
  const next = rawApi(troupe.kubeconfig);
  t.is((await next('PUT', `${PATH}/e`, aConfigMap('e', 'new'))).status, 200);
  const pages = [page];
  for (let last = page; last.metadata.continue; pages.push(last))
    last = (await next('GET', `${query}&continue=${last.metadata.continue}`)).body;
  const items = pages.flatMap(({ items: some }) => some);
  t.deepEqual(
    items.map(({ metadata, data }) => `${metadata.name} ${data.x}`),
    ['a old', 'b old', 'c old', 'd old', 'e old'],
  );
}

test('a paged list continues at its revision after a restart', (t) => isContinued(t, []));

overServers('a paged list continues at its revision after a restart, over NATS and Redis', async (t) => {
  const [bus, store] = [await NatsServer.start(), await RedisServer.start()];
  t.teardown(async () => {
    await bus.remove();
    await store.end();
  });
  await isContinued(t, ['--bus', bus.url, '--store', store.url]);
});
