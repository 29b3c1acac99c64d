import test, { type ExecutionContext } from 'ava';
import { ApiStage } from '../../harness/stage/api-stage.js';
import type { SlabEntry } from '../../../runtime/views/cache-entry.js';
import { ADMIN } from '../../harness/stage/gateway-fakes.js';

const INT64_MAX = '9223372036854775807';
const TOPICS = '/apis/kafka.example.com/v1/namespaces/default/topics';
const APPLY = 'application/apply-patch+yaml';
const MERGE = 'application/merge-patch+json';

const definition = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"topics.kafka.example.com"},
  "spec":{"group":"kafka.example.com","scope":"Namespaced","names":{"plural":"topics","kind":"Topic"},"versions":[{"name":"v1","served":true,"storage":true,
  "additionalPrinterColumns":[{"name":"Limit","type":"string","jsonPath":".spec.limit"}],
  "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","properties":{
    "config":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
    "ids":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"integer"}},
    "limit":{"type":"integer","maximum":${INT64_MAX}}}}}}}}]}}`;

const aTopic = (name: string, spec: string) =>
  `{"apiVersion":"kafka.example.com/v1","kind":"Topic","metadata":{"name":"${name}"},"spec":${spec}}`;

/** Works with raw request and response text, because JSON.parse would round the numbers. */
class Topics {
  private constructor(private readonly api: ApiStage) {}

  static async start(t: ExecutionContext): Promise<Topics> {
    const names = ['customresourcedefinition-names-controller'];
    const api = await ApiStage.start(t, { controllers: names });
    const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    await api.ok('POST', definitions, definition);
    await api.until(async () => {
      const { status } = await api.ok('GET', `${definitions}/topics.kafka.example.com`);
      return status.conditions?.some((one: any) => one.type === 'Established' && one.status === 'True');
    });
    return new Topics(api);
  }

  async send(method: string, name: string, body?: string, type = 'application/json', accept = type): Promise<string> {
    const bytes = body === undefined ? undefined : Buffer.from(body);
    const headers = { 'content-type': type, accept: accept === type ? 'application/json' : accept };
    const target = `${TOPICS}${name && `/${name}`}`;
    const { server } = this.api.core;
    const answer = await server.handle({ method, target, headers, body: bytes, identity: ADMIN });
    if (answer.run) throw new Error('a stream');
    return Buffer.concat([answer.body].flat() as Uint8Array[]).toString();
  }

  /** Drops the parsed object, so the next access parses the stored bytes. */
  forget(name: string): void {
    const cache = this.api.stage.controlPlane.caches.loaded('topics.kafka.example.com');
    (cache!.get(`default/${name}`) as SlabEntry).dropParsed();
  }
}

test('an applied number above 2^53 keeps its digits, with or without a schema, and is owned atomically', async (t) => {
  const topics = await Topics.start(t);
  const spec = `{"config":{"flush.messages":${INT64_MAX}},"ids":[9007199254740993,9007199254740995],"limit":${INT64_MAX}}`;
  for (const _ of ['created', 'again']) {
    const text = await topics.send('PATCH', 'a?fieldManager=me', aTopic('a', spec), APPLY);
    t.true(text.includes(`"spec":${spec}`), text);
    t.false(text.includes('digits'), text);
  }
  const yaml = `apiVersion: kafka.example.com/v1\nkind: Topic\nmetadata: {name: b}\nspec: {config: {ms: ${INT64_MAX}, few: 12}, limit: 3}\n`;
  t.regex(await topics.send('PATCH', 'b?fieldManager=me', yaml, APPLY), /"ms":9223372036854775807,"few":12\}/);
});

test('a number above 2^53 survives later writes that start from the stored bytes', async (t) => {
  const topics = await Topics.start(t);
  const spec = `{"config":{"min":-9223372036854775808,"odd":9007199254740993},"limit":${INT64_MAX}}`;
  t.true((await topics.send('POST', '', aTopic('a', spec))).includes(`"spec":${spec}`));
  topics.forget('a');
  const labelled = await topics.send('PATCH', 'a', '{"metadata":{"labels":{"x":"y"}}}', MERGE);
  t.true(labelled.includes(`"spec":${spec}`), labelled);
  topics.forget('a');
  const replaced = await topics.send('PUT', 'a', labelled.replace('"x":"y"', '"x":"z"'));
  t.true(replaced.includes('"x":"z"') && replaced.includes('"generation":1'), replaced);
  t.true(
    (await topics.send('PATCH', 'a', `{"spec":{"config":{"odd":null,"next":${INT64_MAX}}}}`, MERGE)).includes(
      `"next":${INT64_MAX}`,
    ),
  );
  const copy = '[{"op":"copy","from":"/spec/config","path":"/spec/config/copy"}]';
  t.true(
    (await topics.send('PATCH', 'a', copy, 'application/json-patch+json')).includes(
      `"copy":{"min":-9223372036854775808`,
    ),
  );
  t.true((await topics.send('GET', 'a', undefined, '', 'application/yaml')).includes(`limit: ${INT64_MAX}\n`));
  t.true((await topics.send('GET', 'a?pretty=true')).includes(`"limit": ${INT64_MAX}`));
  const table = await topics.send('GET', 'a', undefined, '', 'application/json;as=Table;v=v1;g=meta.k8s.io');
  t.true(table.includes(`"cells":["a","${INT64_MAX}"]`), table);
});

test('a number outside the int64 range is not a valid integer', async (t) => {
  const topics = await Topics.start(t);
  for (const limit of ['9223372036854775808', '9223372036854776000', '-9223372036854775809'])
    t.regex(
      await topics.send('POST', '', aTopic('a', `{"limit":${limit}}`)),
      /spec.limit in body must be of type integer/,
    );
});
