import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { openApiDocument } from '../../../schemas/openapi/documents.js';
import { isRefused, wholeGateway } from '../manual/api-page/served-api.js';

/** Changes nothing, and makes the watch handler, if there is one, reject a watch instead of starting it. */
const query = '?dryRun=All&resourceVersionMatch=Exact';
const types: Readonly<Record<string, string>> = { patch: 'application/merge-patch+json' };

test('every operation in the OpenAPI document is served', async (t) => {
  const ask = await wholeGateway();
  const { paths } = JSON.parse(gunzipSync(openApiDocument('v2')!.gzipped).toString());
  const refused: string[] = [];
  for (const [url, { parameters: _, ...operations }] of Object.entries<Record<string, unknown>>(paths))
    for (const method of Object.keys(operations)) {
      const path = url.replace('{namespace}', 'default').replaceAll(/\{\w+\}/g, 'none');
      const body = /post|put|patch/.test(method) ? '{}' : undefined;
      const headers = { 'content-type': types[method] ?? 'application/json' };
      const answer = await ask(method.toUpperCase(), path + query, body, headers);
      if (isRefused(answer)) refused.push(`${method} ${url}: ${answer.status}`);
    }
  t.deepEqual(refused, []);
});
