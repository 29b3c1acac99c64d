import test from 'ava';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { ApiStage } from '../../harness/stage/api-stage.js';

const PATH = '/api/v1/namespaces/default/configmaps';

/** Adds a warning for each value in a ConfigMap's data, and denies the write if a value is `refused`. */
const warning: AdmissionPlugin = {
  name: 'Warning',
  handles: ({ definition, operation }) => definition.type === 'configmaps' && operation !== 'DELETE',
  check: ({ object, warnings }) => {
    const texts = Object.values<string>(object!['data']);
    warnings.push(...texts);
    if (texts.includes('refused')) throw new ForbiddenError({ group: '', resource: 'configmaps', name: 'a' }, 'no');
  },
};

const write = async (t: { teardown(end: () => void): void }, data: object, more: object = {}) => {
  const api = await ApiStage.start(t, { plugins: [warning] });
  const { status, headers } = await api.request('POST', PATH, { metadata: { name: 'a' }, data, ...more });
  return { status, warnings: headers['warning'] as string[] | undefined };
};

test('admission warnings are deduplicated and follow the field validation warnings', async (t) => {
  const { status, warnings } = await write(t, { a: 'say "no"', b: 'other', c: 'other' }, { colour: 'red' });
  t.is(status, 201);
  t.deepEqual(warnings, ['299 - "unknown field \\"colour\\""', '299 - "say \\"no\\""', '299 - "other"']);
});

test('warnings are also returned when a request is denied', async (t) => {
  t.deepEqual(await write(t, { a: 'beware', b: 'refused' }), {
    status: 403,
    warnings: ['299 - "beware"', '299 - "refused"'],
  });
});

test('warnings over 4,096 characters in total are truncated to 256 each, and the excess is dropped', async (t) => {
  const fitting = { a: 'a'.repeat(4000), b: 'b'.repeat(96) };
  t.deepEqual((await write(t, fitting)).warnings, [`299 - "${fitting.a}"`, `299 - "${fitting.b}"`]);
  const long = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`k${i}`, `${i + 10}`.repeat(200)]));
  const { warnings } = await write(t, long);
  t.is(warnings?.length, 16);
  t.is(warnings?.[15], `299 - "${'25'.repeat(128)}"`);
});
