import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';
import { kinds } from '../../../../schemas/kind-registry.js';
import { KUBERNETES_MINOR } from '../../../../schemas/kubernetes-version.js';
import { alphaFields } from '../../../../tools/openapi/alpha-fields.js';
import { declarationsOf } from '../../../../tools/openapi/declarations.js';
import { describe } from '../../../../tools/openapi/descriptions.js';
import { checkout, readExtract, shortNameOf } from '../../../../tools/openapi/extract.js';

const { types, version } = readExtract();

test('schemas/api is what the generator makes of the extract', (t) => {
  const directory = `${checkout}schemas/api`;
  const files = readdirSync(directory).map((name) => [name, readFileSync(`${directory}/${name}`, 'utf8')]);
  t.deepEqual(Object.fromEntries(files), Object.fromEntries(declarationsOf(types, version)));
});

test('the extract is of the version that Troupe reports, and has no descriptions', (t) => {
  t.true(version.startsWith(`1.${KUBERNETES_MINOR}.`));
  t.false(JSON.stringify(types).includes('"description":"'));
});

test('every field that is listed as alpha exists', (t) => {
  const fieldsOf = ([type, { fields }]: [string, { fields: object }]) =>
    Object.keys(fields).map((field) => `${shortNameOf(type)}.${field}`);
  const known = new Set(Object.entries(types).flatMap(fieldsOf));
  const listed = Object.entries(alphaFields).flatMap(([type, fields]) => fields.map((field) => `${type}.${field}`));
  t.deepEqual(
    listed.filter((field) => !known.has(field)),
    [],
  );
});

test('kubectl explain describes every served kind, and the fields of its spec', (t) => {
  const undescribed = kinds.flatMap(({ schema }) => {
    const fields = Object.keys(types[`${schema}Spec`]?.fields ?? {});
    const missing = fields
      .filter((field) => !describe(`${schema}Spec`, field))
      .map((field) => `${schema}Spec.${field}`);
    return describe(schema) ? missing : [schema, ...missing];
  });
  t.deepEqual(undescribed, []);
});
