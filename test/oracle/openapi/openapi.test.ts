import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { openApiDocument } from '../../../schemas/openapi/documents.js';
import { outlineOf, recorded } from './outline.js';

/** In other clusters, metrics-server adds these to the document. */
const isAddOn = (line: string) => /\/metrics\.k8s\.io\/|^io\.k8s\.metrics\./.test(line);

test("every operation and definition of /openapi/v2 is that of Kubernetes 1.36's own document, so that clients generated from it have the same methods and classes", (t) => {
  const theirs = new Set(readFileSync(recorded, 'utf8').trim().split('\n'));
  const ours = new Set(outlineOf(JSON.parse(gunzipSync(openApiDocument('v2')!.gzipped).toString())));
  t.deepEqual(
    [...theirs].filter((line) => !ours.has(line)),
    [],
    'missing, or compare-openapi.js says how they differ',
  );
  t.deepEqual(
    [...ours].filter((line) => !theirs.has(line) && !isAddOn(line)),
    [],
    'not in Kubernetes',
  );
});
