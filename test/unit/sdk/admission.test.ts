/** Admission rules, and the server that receives their reviews. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request as httpsRequest } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { issueWebhookCertificate } from '../../../features/extensions/webhook-certificate.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { applyJsonPatch } from '../../../schemas/patch/json-patch.js';
import { type Admission, admission, ConfigMap } from '../../../sdk/index.js';
import { drainWebhook, serveWebhook } from '../../../sdk/process/webhook-server.js';
import { createJsonPatch } from '../../../sdk/runner/create-json-patch.js';
import { waitFor } from '../../harness/deadlines.js';
import { fc } from '../../harness/fast-check.js';
import { FakeCluster } from './fake-cluster.js';

const reviewOf = (fields = '') => `{"request":{"uid":"1","operation":"CREATE","object":{${fields}"metadata":{}}}}`;

async function serve(t: ExecutionContext, functions: Pick<Admission, 'mutate' | 'validate'>) {
  const running = new FakeCluster().start(admission(ConfigMap, { name: 'a', failurePolicy: 'Fail', ...functions }));
  const [host, tls] = [
    '127.0.0.1',
    issueWebhookCertificate({ addresses: ['127.0.0.1'] }, { clock: new SystemClock(), random: new SystemRandom() }),
  ];
  const server = await serveWebhook(
    running,
    { cert: atob(tls['tls.crt']), key: atob(tls['tls.key']) },
    { host, port: 0 },
  );
  const { port } = server.address() as AddressInfo;
  const agent = new Agent({ keepAlive: true, ca: atob(tls['ca.crt']) });
  t.teardown(() => server.close().closeAllConnections());
  const post = async (path: string, body: string) => {
    const request = httpsRequest({ host, port, path, agent, method: 'POST' }).end(body);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return { code: response.statusCode, headers: response.headers, body: JSON.parse(await text(response)) };
  };
  return { server, post };
}

test('a rule that throws, hangs or returns no reason follows its failure policy', async (t) => {
  const request = { uid: '1', operation: 'CREATE', object: { metadata: {} } };
  const checks: Admission['validate'][] = [
    () => Promise.reject(new Error('down')),
    () => new Promise(() => {}),
    () => false as never,
  ];
  for (const failurePolicy of ['Fail', 'Ignore'] as const)
    for (const validate of checks) {
      const cluster = new FakeCluster();
      const running = cluster.start(admission(ConfigMap, { name: 'a', failurePolicy, validate }));
      await cluster.clock.advance(0);
      const review = running.review('/validate', { request });
      await cluster.clock.advance(9_000);
      t.like(await review, { response: { uid: '1', allowed: failurePolicy === 'Ignore' } });
      t.regex(JSON.stringify(await review), /the extension a failed: /);
      await t.throwsAsync(running.review('/validate', { request: { uid: '1' } }), {
        message: /not an AdmissionReview/,
      });
    }
});

test('a created JSON Patch turns one object into the other', async (t) => {
  const keys = fc.constantFrom('a', 'a/b', '~1', '');
  const { object } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 0, 'x'),
      fc.array(tie('value'), { maxLength: 3 }),
      tie('object'),
    ),
    object: fc.dictionary(keys, tie('value'), { noNullPrototype: true }),
  }));
  await fc.assert(
    fc.property(
      object,
      object,
      (from, to) => void t.deepEqual(applyJsonPatch(from as object, createJsonPatch(from, to)), to),
    ),
  );
});

test('a mutation that would be lost is an error', async (t) => {
  const { post } = await serve(t, {
    mutate: ({ object }) => ({ ...object, data: {} }) as never,
    validate: ({ object }) => void (object.metadata.labels = {}),
  });
  t.regex((await post('/mutate', reviewOf())).body.response.status.message, /in place, and return nothing/);
  t.regex((await post('/validate', reviewOf())).body.response.status.message, /not extensible/);
});

test('a patch does not round the large integers that it moves', async (t) => {
  const { post } = await serve(t, { mutate: ({ object }) => void Reflect.get(object, 'ids').shift() });
  const { body } = await post('/mutate?timeout=10s', reviewOf('"ids":[1,9007199254740993],'));
  t.is(atob(body.response.patch), '[{"op":"replace","path":"/ids","value":[9007199254740993]}]');
});

test('malformed, oversized and too many large reviews get a Status, and the server recovers', async (t) => {
  const { promise: released, resolve: release } = Promise.withResolvers<undefined>();
  let held = 0;
  const { post } = await serve(t, { validate: () => (held++, released) });
  for (const body of ['', '{', 'null', '[]', reviewOf().replace('CREATE', 'CONNECT')])
    t.like(await post('/validate', body), { code: 400, body: { kind: 'Status' } });
  t.is((await post('/other', reviewOf())).code, 404);
  const padded = (mebibytes: number) => reviewOf().padEnd(mebibytes * 1_024 * 1_024);
  t.is((await post('/validate', padded(8))).code, 413);
  const slow = [1, 2, 3].map(() => post('/validate', padded(7)));
  await waitFor(() => held === 3);
  t.like(await post('/validate', padded(4)), { code: 429, headers: { 'retry-after': '1' } });
  release(undefined);
  await Promise.all(slow);
  t.true((await post('/validate', padded(4))).body.response.allowed);
});

test('a server that is stopping closes each connection, and answers the reviews that it has begun', async (t) => {
  const [unrouted, decided] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
  let hasBegun = false;
  const { server, post } = await serve(t, { mutate() {}, validate: () => ((hasBegun = true), decided.promise) });
  const slow = post('/validate', reviewOf());
  await waitFor(() => hasBegun);
  const drained = drainWebhook(server, unrouted.promise);
  t.like(await post('/mutate', reviewOf()), { code: 200, headers: { connection: 'close' } });
  unrouted.resolve();
  await waitFor(() => !server.listening);
  decided.resolve('no');
  t.is((await slow).body.response.status.message, 'no');
  await drained;
});
