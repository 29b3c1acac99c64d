import test from 'ava';
import type { AdmissionRequest } from '../../../../runtime/writes/admission-plugin.js';
import { callMutatingWebhook } from '../../../../admission/webhooks/object-change.js';
import { WebhookCaller } from '../../../../admission/webhooks/webhook-caller.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { PostJson } from '../../../../runtime/webhooks/post-json.js';
import { StatusError } from '../../../../schemas/errors.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const version = kindByType('configmaps')!;
const metadata = { name: 'a', namespace: 'default', uid: '', resourceVersion: '', creationTimestamp: '' };
const aRequest = (more: Partial<AdmissionRequest> = {}): AdmissionRequest => ({
  id: '1',
  definition: version,
  key: 'default/a',
  operation: 'CREATE',
  subresource: '',
  originator: { username: 'anna', groups: [], class: 'user' },
  dryRun: false,
  options: {},
  warnings: [],
  object: { apiVersion: 'v1', kind: 'ConfigMap', metadata },
  ...more,
});

/**
 * Sets up a caller for a fake webhook that replies with `answer`. `posted` records the URL and timeout of each call.
 */
function open(answer: (review: any) => unknown, more: object = {}) {
  const clock = new ManualClock();
  const posted: { url: string; timeoutMs: number }[] = [];
  const post: PostJson = async ({ url, timeoutMs }, review) => {
    posted.push({ url, timeoutMs });
    return answer(review);
  };
  const caches: any = {};
  const kinds = new KindCatalog([version]);
  const caller = new WebhookCaller({ caches, kinds, clock, random: new SystemRandom(), post });
  const clientConfig = { url: 'https://hook.example.com/x' };
  const basics = { name: 'hook.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'], clientConfig };
  const webhook: any = { ...basics, ...more };
  const invocation = { webhook, version, id: 'company/hook.example.com' };
  const ask = (request = aRequest()) => caller.call(invocation, request, true, 'round_0_index_3');
  const change = (request: AdmissionRequest) => callMutatingWebhook(invocation, request, caller, 'round_0_index_3');
  return { ask, change, posted, clock };
}

const allowed = ({ request, ...review }: any) => ({ ...review, response: { uid: request.uid, allowed: true } });

test('a dry run is rejected without calling a webhook that has side effects', async (t) => {
  const { ask, posted } = open(allowed, { sideEffects: 'Some' });
  await t.throwsAsync(ask(aRequest({ dryRun: true })), {
    message: 'admission webhook "hook.example.com" does not support dry run',
  });
  t.deepEqual(posted, []);
  await ask();
  t.is(posted.length, 1);
});

test('the first supported admissionReviewVersion is used, and a v1beta1 response may omit the uid', async (t) => {
  const seen: string[] = [];
  const terse = ({ apiVersion }: any) => {
    seen.push(apiVersion);
    return { response: { allowed: true, patch: Buffer.from('[]').toString('base64') } };
  };
  await open(terse, { admissionReviewVersions: ['v7', 'v1beta1', 'v1'] }).ask();
  await t.throwsAsync(open(terse, { admissionReviewVersions: ['v1'] }).ask(), { message: /expected response\.uid=/ });
  t.deepEqual(seen, ['admission.k8s.io/v1beta1', 'admission.k8s.io/v1']);
});

test('a failed-open webhook and a webhook patch are recorded as audit annotations', async (t) => {
  const told: unknown[][] = [];
  const annotate = (...what: unknown[]) => void told.push(what);
  const request = aRequest({ originator: { username: 'anna', groups: [], class: 'user', annotate } });
  const failing = () => {
    throw new Error('away');
  };
  await open(failing, { failurePolicy: 'Ignore' }).ask(request);
  const patch = [{ op: 'add', path: '/data', value: { a: 'b' } }];
  const patching = ({ request: { uid }, ...review }: any) => {
    const text = Buffer.from(JSON.stringify(patch)).toString('base64');
    return { ...review, response: { uid, allowed: true, patchType: 'JSONPatch', patch: text } };
  };
  const object: any = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' } };
  t.deepEqual((await open(patching).change({ ...request, object }))?.['data'], { a: 'b' });
  const value = { configuration: 'company', webhook: 'hook.example.com', patch, patchType: 'JSONPatch' };
  t.deepEqual(told, [
    ['failed-open.mutation.webhook.admission.k8s.io/round_0_index_3', 'hook.example.com'],
    ['patch.webhook.admission.k8s.io/round_0_index_3', JSON.stringify(value), 'Request'],
  ]);
});

test('the webhooks of a write share a 34-second deadline, which failurePolicy Ignore does not bypass', async (t) => {
  const { ask, posted, clock } = open(
    () => {
      throw new Error('too late');
    },
    { failurePolicy: 'Ignore', timeoutSeconds: 30 },
  );
  const request = aRequest();
  t.is(await ask(request), undefined);
  await clock.advance(30_000);
  t.is(await ask(request), undefined);
  await clock.advance(5_000);
  await t.throwsAsync(ask(request), { message: 'Timeout: request did not complete within requested timeout' });
  t.is(await ask(), undefined, 'another write has its own deadline');
  t.deepEqual(
    posted.map(({ timeoutMs }) => timeoutMs),
    [30_000, 4_000, 30_000],
  );
  t.true(posted[1]!.url.endsWith('?timeout=4s'));
});

test('webhook warnings reach the client, and a denial with a non-error code becomes 400', async (t) => {
  const refusing = ({ request, ...review }: any) => ({
    ...review,
    response: { uid: request.uid, warnings: ['old'], status: { code: 200, reason: 'Forbidden' } },
  });
  const request = aRequest();
  const refused = await t.throwsAsync(open(refusing).ask(request), {
    instanceOf: StatusError,
    message: 'admission webhook "hook.example.com" denied the request: Forbidden',
  });
  t.is(refused?.code, 400);
  t.deepEqual(request.warnings, ['old']);
});
