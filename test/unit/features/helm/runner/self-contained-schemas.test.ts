import { gunzipSync, gzipSync } from 'node:zlib';
import test from 'ava';
import { areSchemasSelfContained } from '../../../../../features/helm/runner/self-contained-schemas.js';
import { chartArchive } from '../../../../harness/fixtures/helm-charts.js';

const withSchema = (schema: string | object) => chartArchive({ 'values.schema.json': schema });
const outside = withSchema({ properties: { a: { $ref: 'file:///private.json' } } });
const local = { $schema: 'http://json-schema.org/draft-07/schema#', properties: { $ref: { $ref: '#/definitions/a' } } };
const asSubchart = (archive: Buffer) => chartArchive({ 'charts/sub-1.0.0.tgz': archive });
const withType = (type: string) => gzipSync(gunzipSync(withSchema(local)).fill(type, 156, 157));

const accepted = {
  'no schema': chartArchive({ 'dashboard.json': { $ref: 'other.json' } }),
  'local references': withSchema(local),
  'a byte-order mark': withSchema(`\ufeff${JSON.stringify(local)}`),
  "a subchart's local references": asSubchart(withSchema(local)),
};

const refused = {
  'a reference to a file': outside,
  'a relative reference': withSchema({ allOf: [{ $dynamicRef: '../private.json' }] }),
  'an escaped key': withSchema(String.raw`{"\u0024ref": "private.json"}`),
  'a meta-schema of its own': withSchema({ $schema: 'https://json-schema.org.example.com/schema' }),
  'a reference in a nested subchart': asSubchart(asSubchart(outside)),
  'a subchart after a byte-order mark': asSubchart(Buffer.concat([Buffer.from('\ufeff'), outside])),
  'a schema that is not JSON': withSchema('{'),
  'a sparse file': withType('S'),
  'a directory with content': withType('5'),
  'no gzip header': Buffer.from('text'),
};

for (const [title, archive] of Object.entries(accepted))
  test(`Helm may validate a chart with ${title}`, async (t) => t.true(await areSchemasSelfContained(archive)));

for (const [title, archive] of Object.entries(refused))
  test(`Helm may not validate a chart with ${title}`, async (t) => t.false(await areSchemasSelfContained(archive)));
