import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { root } from '../../harness/source-rules.js';
import { apiPage, shortcomings } from './api-page/api-page.js';
import { servedApi } from './api-page/served-api.js';
import { stableApi } from './api-page/stable-api.js';

test('every stable Kubernetes resource is served with the same verbs and names, and the API page is current', async (t) => {
  const served = await servedApi();
  t.deepEqual(shortcomings(stableApi, served), [
    "v1 nodes/edge: Troupe's own",
    "v1 nodes/network: Troupe's own",
    "v1 pods/placement: Troupe's own",
  ]);
  const page = readFileSync(path.join(root, 'docs', 'reference', 'api.md'), 'utf8');
  t.is(page, apiPage(stableApi, served), 'docs/reference/api.md is stale: run npm run docs:api');
});

test('the API page reports missing, differing and additional resources', (t) => {
  const row = {
    groupVersion: 'v1',
    resource: 'a',
    kind: 'A',
    namespaced: true,
    verbs: ['get'],
    shortNames: [],
    categories: [],
  };
  const stable = [row, { ...row, resource: 'b' }, { ...row, resource: 'c' }];
  const served = [row, { ...row, resource: 'b', kind: 'X', verbs: ['get', 'list'] }, { ...row, resource: 'd' }];
  t.deepEqual(shortcomings(stable, served), ['v1 b: kind is X', 'v1 c: not served yet', "v1 d: Troupe's own"]);
  t.regex(apiPage(stable, served), /^\| b \| +\| +\| +\| yes \| more \| +\| +\| +\| kind is X \|$/m);
});
