import { PassThrough, type Readable } from 'node:stream';
import test from 'ava';
import { isProxied, readBody } from '../../../../gateway/http/request-body.js';

const read = (source: Readable) =>
  new Promise<string>((resolve) =>
    readBody(source, (error, body) => resolve(error ? error.reason : Buffer.from(body ?? []).toString())),
  );

const kept = (source: Readable) =>
  Object.getOwnPropertySymbols(source)
    .filter(({ description }) => description === 'body')
    .map((symbol) => (source as unknown as Record<symbol, unknown>)[symbol]);

for (const chunks of [[], ['one'], ['one', 'two', 'three']]) {
  test(`a body of ${chunks.length} chunks is read in full, and the stream does not retain it`, async (t) => {
    const source = new PassThrough();
    const body = read(source);
    for (const chunk of chunks) source.write(chunk);
    source.end();
    t.is(await body, chunks.join(''));
    t.deepEqual(kept(source), [undefined]);
  });
}

test('an oversized body is rejected exactly once', async (t) => {
  const source = new PassThrough();
  const answers: (string | undefined)[] = [];
  readBody(source, (error) => answers.push(error?.reason));
  const ended = new Promise((resolve) => source.once('end', resolve));
  for (let i = 0; i < 4; i++) source.write(Buffer.alloc(1024 * 1024));
  source.end();
  await ended;
  t.deepEqual(answers, ['RequestEntityTooLarge']);
});

const PASSED_ON = [
  '/api/v1/nodes/a/proxy',
  '/api/v1/namespaces/a/pods/b/proxy/',
  '/api/v1/namespaces/a/services/https:b:x/proxy/c/d?e=f',
  '/api/v1/namespaces/proxy/pods/proxy/proxy?x',
];
const READ = [
  '/api/v1/namespaces/proxy',
  '/api/v1/namespaces/proxy/finalize',
  '/api/v1/namespaces/proxy/pods/web/eviction',
  '/api/v1/namespaces/a/configmaps/proxy?dryRun=All',
  '/api/v1/namespaces/a/serviceaccounts/proxy/token',
  '/api/v1/nodes/proxy/status',
  '/api/v1/nodes/a?x=/proxy/',
];

test('only proxy subresource bodies are forwarded unread, even if objects are named "proxy"', (t) => {
  t.deepEqual(
    [...PASSED_ON, ...READ].filter((target) => isProxied({}, target)),
    PASSED_ON,
  );
});
