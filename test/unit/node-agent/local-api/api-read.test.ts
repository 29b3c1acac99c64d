import test from 'ava';
import { parseRead } from '../../../../node-agent/local-api/api-read.js';
import { CachedList, parseDocument } from '../../../../node-agent/local-api/cached-list.js';

const PODS = '/api/v1/namespaces/shop/pods';

test('objects, lists and discovery are cached, but streams, proxies and health endpoints are not', (t) => {
  const kinds = {
    list: [PODS, `${PODS}/`, '/api/v1/namespaces', '/apis/apps/v1/deployments'],
    single: [
      `${PODS}/a`,
      `${PODS}/a/status`,
      '/api/v1/namespaces/shop',
      '/api/v1/namespaces/shop/status',
      '/apis/a/v1',
    ],
    never: [`${PODS}/a/log`, `${PODS}/a/exec`, '/api/v1/nodes/a/proxy/status', '/api/v1/watch/pods', '/healthz', '*'],
  };
  for (const [kind, targets] of Object.entries(kinds))
    for (const target of targets) {
      const read = parseRead(target);
      t.is(read ? (read.isCollection ? 'list' : 'single') : 'never', kind, target);
    }
});

test("an informer's list and watch share a key, which other selectors and formats do not", (t) => {
  const variantOf = (query: string, accept?: string) => parseRead(`${PODS}?${query}`, accept)!.variant;
  const metadata = (as: string) => `application/vnd.kubernetes.protobuf;as=${as};v=v1,application/json;as=${as};v=v1`;
  const list = variantOf('labelSelector=a&fieldSelector=b&limit=500', metadata('PartialObjectMetadataList'));
  t.is(variantOf('watch=1&fieldSelector=b&labelSelector=a&timeout=5m', metadata('PartialObjectMetadata')), list);
  t.not(variantOf('labelSelector=a&fieldSelector=b'), list);
  t.not(variantOf('labelSelector=a', metadata('PartialObjectMetadataList')), list);
  t.is(variantOf('labelSelector=', 'application/json, */*'), variantOf(''));
});

test('a cached list keeps the digits of long numbers, and gives its items a type', (t) => {
  const list = new CachedList();
  list.addPage(parseDocument(Buffer.from('{"kind":"AList","apiVersion":"a/v1","items":[{"n":9007199254740993}]}'))!);
  const event = '{"type":"ADDED","object":{"kind":"A","apiVersion":"a/v1","n":9007199254740993}}\n';
  t.is(list.toEvents(undefined).join(''), event);
});
