import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { openApiDocument } from '../../../../schemas/openapi/documents.js';
import { outlineOf, recorded } from './outline.js';

/** In other clusters, metrics-server adds these to the document. */
const isAddOn = (line: string) => /\/metrics\.k8s\.io\/|^io\.k8s\.metrics\./.test(line);

test('all operations and definitions of /openapi/v2 match Kubernetes 1.37, so generated clients do too', (t) => {
  const theirs = new Set(readFileSync(recorded, 'utf8').trim().split('\n'));
  const ours = new Set(outlineOf(JSON.parse(gunzipSync(openApiDocument('v2')!.gzipped).toString())));
  t.deepEqual(
    [...theirs].filter((line) => !ours.has(line)),
    [],
    'missing or different: compare-openapi.js shows the details',
  );
  t.deepEqual(
    [...ours].filter((line) => !theirs.has(line) && !isAddOn(line)),
    [],
    'not in Kubernetes',
  );
});
