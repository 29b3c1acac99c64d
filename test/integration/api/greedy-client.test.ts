/**
 * One client requests many long lists at once. Another client's request overtakes them, because it waits in its own
 * queue.
 */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { Fairness } from '../../../gateway/fairness/fairness.js';
import { GatewayServer } from '../../../gateway/gateway-server.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { flowControlObjects } from '../../../schemas/kinds/flow-control/flow-control-objects.js';
import { startStage } from '../../harness/stage/stage.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { gatewayOptions } from '../../harness/stage/on-stage.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const flood = 300;
const objects = 1_000;

/**
 * Counts the lists that the server serves to a flooding client before it responds to another client's request for a
 * single object.
 */
async function listsBefore(t: ExecutionContext, isFair: boolean): Promise<number> {
  const { controlPlane } = await startStage();
  await controlPlane.ensure(flowControlObjects);
  const { admin, ...tls } = await tlsFiles();
  const options = { ...gatewayOptions(controlPlane), clock: new SystemClock() };
  const server = new GatewayServer({ ...options, fairness: isFair ? new Fairness(options) : undefined }, tls);
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  const client = controlPlane.clientFor('test');
  const write = (name: string) =>
    client.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } });
  await Promise.all(Array.from({ length: objects }, (_, i) => write(`c-${i}`)));

  const ask = (user: string) => {
    const session = connect(`https://127.0.0.1:${port}`, admin).on('error', () => {});
    t.teardown(() => session.destroy());
    return async (path: string) => {
      const stream = session.request({ ':path': path, 'impersonate-user': user });
      const [headers] = await once(stream, 'response');
      await text(stream);
      return headers[':status'];
    };
  };
  const lists = async () =>
    Number(
      /^apiserver_request_total\{verb="LIST".*code="200"\} (\d+)$/m.exec(await server.core.metrics.text())?.[1] ?? 0,
    );

  const [mad, calm] = [ask('mad'), ask('calm')];
  t.is(await calm(`${PATH}/c-1`), 200);
  const answers = Array.from({ length: flood }, () => mad(PATH));
  while ((await lists()) === 0) await new Promise(setImmediate);
  t.is(await calm(`${PATH}/c-1`), 200);
  const count = await lists();
  for (const status of await Promise.all(answers)) t.is(status, 200, 'the flooding client also gets its lists');
  return count;
}

test('with API Priority and Fairness, a flood of lists delays another client far less', async (t) => {
  const fair = await listsBefore(t, true);
  const unfair = await listsBefore(t, false);
  t.log({ fair, unfair });
  t.true(fair * 3 < unfair, `${fair} lists were served first with fairness, and ${unfair} without`);
});
