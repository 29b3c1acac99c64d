/**
 * Compares Troupe's `/openapi/v2` with that of Kubernetes. `node build/test/reference/oracle/openapi/compare-openapi.js compare
 * SWAGGER` prints the differences, and `… record SWAGGER` records an outline of Kubernetes' document for the suite.
 * SWAGGER is api/openapi-spec/swagger.json of github.com/kubernetes/kubernetes (Copyright The Kubernetes Authors,
 * Apache-2.0) at the version that Troupe serves. Only names and digests are taken from it.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { openApiDocument } from '../../../../schemas/openapi/documents.js';
import { detailsOf, outlineOf, recorded, stableSubset } from './outline.js';

const [task, file] = process.argv.slice(2);
if (!file || (task !== 'compare' && task !== 'record'))
  throw new Error('usage: compare-openapi compare|record SWAGGER');
const kubernetes = stableSubset(JSON.parse(readFileSync(file, 'utf8')));
if (task === 'record') writeFileSync(recorded, `${outlineOf(kubernetes).join('\n')}\n`);
else compare();

function compare(): void {
  const ours = detailsOf(JSON.parse(gunzipSync(openApiDocument('v2')!.gzipped).toString()));
  const theirs = detailsOf(kubernetes);
  for (const name of ours.keys()) if (!theirs.has(name)) console.log('only ours: %s', name);
  for (const [name, details] of theirs) {
    const own = ours.get(name);
    if (own === undefined) console.log('missing: %s', name);
    else if (own !== details) console.log('%s\n  theirs: %s\n  ours:   %s', name, details, own);
  }
}
