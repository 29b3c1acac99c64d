import { gzipSync } from 'node:zlib';
import test from 'ava';
import { ReleaseHistory } from '../../../../../features/helm/controller/release-history.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';

function read(json: string) {
  const secret = { metadata: { name: 'record' }, data: { release: btoa(gzipSync(json).toString('base64')) } };
  const session = { request: async () => ({ code: 200, body: secret as unknown as KubeObject }) };
  const revision = { secretName: 'record', number: 1, status: 'deployed', isOurs: true };
  return new ReleaseHistory(session, { namespace: 'a', name: 'app' }).read(revision);
}

test('a large manifest is read, whatever its text contains', async (t) => {
  const manifest = '"{[,\\'.repeat(1_000_000);
  t.true((await read(JSON.stringify({ manifest }))).manifest === manifest);
});

const refused = {
  'too many values': [`{"a":"\\\\","config":[${'{},'.repeat(200_000)}1]}`, /250000 values/],
  'too many levels': [`{"config":${'['.repeat(600)}${']'.repeat(600)}}`, /500 levels/],
  'too many bytes': [`${' '.repeat(33 * 2 ** 20)}{}`, /too large/],
  'no object': ['"text"', /not a valid/],
  'a manifest that is no text': ['{"manifest":1}', /not a valid/],
  'a version that is no text': ['{"chart":{"metadata":{"version":{}}}}', /not a valid/],
} as const;

for (const [title, [json, message]] of Object.entries(refused))
  test(`a record with ${title} is refused`, async (t) => {
    t.like(await t.throwsAsync(read(json), { message }), { reason: 'ReleaseUnreadable' });
  });
