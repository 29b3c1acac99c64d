import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { kinds } from '../../../../schemas/kind-registry.js';
import { documentProtobuf } from '../../../../schemas/openapi/document-protobuf.js';
import { openApiDocument, openApiIndex } from '../../../../schemas/openapi/documents.js';

type Json = Record<string, any>;
const read = (path: string) => JSON.parse(gunzipSync(openApiDocument(path)!.gzipped).toString()) as Json;

/** The names of all `$ref`s in a document. */
function refsIn(value: unknown, found = new Set<string>()): Set<string> {
  if (typeof value !== 'object' || value === null) return found;
  for (const [key, inner] of Object.entries(value)) {
    if (key === '$ref' && typeof inner === 'string') found.add(inner.slice(inner.lastIndexOf('/') + 1));
    else refsIn(inner, found);
  }
  return found;
}

test('every $ref resolves within its own document', (t) => {
  for (const path of [...Object.keys(openApiIndex().paths), 'v2']) {
    const document = read(path);
    const { definitions = document.components.schemas, parameters = {} } = document;
    const defined = { ...definitions, ...parameters };
    t.deepEqual(
      [...refsIn(document)].filter((name) => !Object.hasOwn(defined, name)),
      [],
      path,
    );
  }
});

test('every served kind is found in its document by its group, version and kind', (t) => {
  for (const kind of kinds) {
    const schema = read(kind.group ? `apis/${kind.group}/${kind.version}` : `api/${kind.version}`).components.schemas[
      kind.schema
    ];
    t.deepEqual(
      schema?.['x-kubernetes-group-version-kind'],
      [{ group: kind.group, version: kind.version, kind: kind.kind }],
      kind.kind,
    );
  }
});

test('the Deployment patch operation lists fieldValidation and strategic merge patch for kubectl apply', (t) => {
  const { patch } = read('apis/apps/v1').paths['/apis/apps/v1/namespaces/{namespace}/deployments/{name}'];
  t.true(patch.parameters.some((parameter: Json) => parameter.name === 'fieldValidation'));
  t.true(Object.keys(patch.requestBody.content).includes('application/strategic-merge-patch+json'));
});

test('fields have their merge keys, defaults and enums', (t) => {
  const { properties } = read('api/v1').components.schemas['io.k8s.api.core.v1.Container'];
  t.is(properties.ports['x-kubernetes-patch-merge-key'], 'containerPort');
  t.deepEqual(properties.ports['x-kubernetes-list-map-keys'], ['containerPort', 'protocol']);
  t.deepEqual(properties.imagePullPolicy.enum, ['Always', 'IfNotPresent', 'Never']);
  t.is(read('api/v1').components.schemas['io.k8s.api.core.v1.ContainerPort'].properties.protocol.default, 'TCP');
  const port = read('v2').definitions['io.k8s.api.core.v1.ContainerPort'];
  t.deepEqual(port.properties.containerPort.format, 'int32');
  t.deepEqual(port.required, ['containerPort']);
});

test('the index names each document with a hash of its content', (t) => {
  const { paths } = openApiIndex();
  t.is(
    paths['apis/apps/v1']?.serverRelativeURL,
    `/openapi/v3/apis/apps/v1?hash=${openApiDocument('apis/apps/v1')?.hash}`,
  );
  t.is(paths.v2, undefined);
  t.is(openApiDocument('apis/nothing/v1'), undefined);
});

test('the protobuf of v2 names every definition and the extensions that clients read', (t) => {
  const bytes = gunzipSync(openApiDocument('v2.protobuf')!.gzipped).toString('latin1');
  for (const name of Object.keys(read('v2').definitions as Json)) t.true(bytes.includes(name), name);
  t.true(bytes.startsWith('\n\x032.0'));
  t.true(bytes.includes('x-kubernetes-patch-merge-key'));
});

test('protobuf lengths count the bytes of UTF-8, in as many bytes as they need', (t) => {
  const title = `é→😀${'x'.repeat(200)}`;
  const expected = Buffer.concat([Buffer.from([0x12, 0xd4, 0x01, 0x0a, 0xd1, 0x01]), Buffer.from(title)]);
  t.deepEqual(documentProtobuf({ info: { title } }), expected);
});
