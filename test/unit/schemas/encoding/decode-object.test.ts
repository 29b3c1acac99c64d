import test from 'ava';
import { BadRequestError } from '../../../../schemas/errors.js';
import type { FieldValidation } from '../../../../schemas/messages/resource.js';
import { builtInType } from '../../../../schemas/encoding/body-type.js';
import { decodeObject } from '../../../../schemas/encoding/decode-object.js';
import { formatOf } from '../../../../schemas/encoding/media-types.js';
import { parseJson } from '../../../../schemas/encoding/parse-json.js';
import { JsonSyntaxError, parseSlowly } from '../../../../schemas/json/slow-json.js';
import { fc } from '../../../harness/fast-check.js';
import { podTexts } from './json-texts.js';

const deployment = 'io.k8s.api.apps.v1.Deployment';
const configMap = 'io.k8s.api.core.v1.ConfigMap';
const decodeAs =
  (mediaType: string) =>
  (text: string, schema = configMap, mode: FieldValidation = 'Strict') => {
    const type = builtInType(schema);
    return decodeObject(Buffer.from(text), formatOf(mediaType, type)!, type, mode);
  };
const decode = decodeAs('application/json');
const refusal = (run: () => unknown) => {
  try {
    run();
  } catch (error) {
    if (error instanceof BadRequestError) return error.message;
    throw error;
  }
  return 'accepted';
};

const head = '"apiVersion":"apps/v1","kind":"Deployment"';

test('Strict rejects unknown and duplicate fields in one error, with the Kubernetes message', (t) => {
  const body = `{${head},"spec":{"foo":{"a":1,"a":2},"replicas":1,"replicas":2}}`;
  t.is(
    refusal(() => decode(body, deployment)),
    'Deployment in version "v1" cannot be handled as a Deployment: strict decoding error: unknown field "spec.foo", duplicate field "spec.replicas"',
  );
});

test('Warn reports field problems as warnings, Ignore does not, and both keep the last duplicate', (t) => {
  const body = `{${head},"spec":{"foo":1,"replicas":1,"replicas":2}}`;
  const warned = decode(body, deployment, 'Warn');
  t.deepEqual(warned.warnings, ['unknown field "spec.foo"', 'duplicate field "spec.replicas"']);
  t.deepEqual(warned.object.spec, { replicas: 2 });
  t.deepEqual(decode(body, deployment, 'Ignore'), { object: warned.object, warnings: [] });
});

test('a field of the wrong type is rejected even with Ignore', (t) => {
  t.is(
    refusal(() => decode(`{${head},"spec":{"replicas":"3"}}`, deployment, 'Ignore')),
    'Deployment in version "v1" cannot be handled as a Deployment: json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32',
  );
});

test('malformed JSON is rejected with the Go scanner error and the start of the body', (t) => {
  const prefix =
    "the object provided is unrecognized (must be of type ConfigMap): couldn't get version/kind; json parse error:";
  t.is(
    refusal(() => decode('{"a": x}')),
    `${prefix} invalid character 'x' looking for beginning of value ({"a": x})`,
  );
  t.is(
    refusal(() => decode('')),
    `${prefix} unexpected end of JSON input (<empty>)`,
  );
  t.is(
    refusal(() => decode('{"a" 1}')),
    `${prefix} invalid character '1' after object key ({"a" 1})`,
  );
  t.is(
    refusal(() => decode('{"a":1}}')),
    `${prefix} invalid character '}' after top-level value ({"a":1}})`,
  );
  t.is(
    refusal(() => decode('nul')),
    `${prefix} unexpected end of JSON input (6e756c)`,
  );
  t.regex(
    refusal(() => decode('['.repeat(1_000_000))),
    /exceeded max depth/,
  );
});

test('apiVersion and kind are defaulted if missing and rejected if they do not match', (t) => {
  t.deepEqual(decode('{"metadata":{"name":"a"}}').object, {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { name: 'a' },
  });
  t.is(
    refusal(() => decode('{"apiVersion":"v1"}', deployment)),
    'the API version in the data (v1) does not match the expected API version (apps/v1)',
  );
  t.is(
    refusal(() => decode('{"kind":"Pod","apiVersion":"v1"}')),
    'Pod in version "v1" cannot be handled as a ConfigMap: converting (v1.Pod) to (core.ConfigMap): unknown conversion',
  );
  t.regex(
    refusal(() => decode('{"kind":"configmap","apiVersion":"v1"}')),
    /^configmap in version "v1" cannot be handled as a ConfigMap: no kind "configmap" is registered for version "v1" in scheme/,
  );
});

test('an integer that a double would round keeps its digits', (t) => {
  const { object } = decode('{"spec":{"activeDeadlineSeconds":9223372036854775807}}', 'io.k8s.api.core.v1.Pod');
  t.regex(JSON.stringify(object), /:9223372036854775807}/);
  t.regex(
    refusal(() => decode('{"spec":{"activeDeadlineSeconds":9223372036854775808}}', 'io.k8s.api.core.v1.Pod')),
    /cannot unmarshal number 9223372036854775808 into Go struct field PodSpec\.spec\.activeDeadlineSeconds of type int64/,
  );
});

test('an integer beyond double precision is rejected where an object is expected', (t) => {
  const long = '12345678901234567890';
  t.regex(
    refusal(() => decode(`{${head},"spec":${long}}`, deployment, 'Warn')),
    /json: cannot unmarshal number into Go struct field Deployment\.spec of type v1\.DeploymentSpec$/,
  );
  t.regex(
    refusal(() => decode(`{"apiVersion":"v1","kind":"ConfigMap","data":${long}}`)),
    /json: cannot unmarshal number into Go struct field ConfigMap\.data of type map\[string\]string$/,
  );
  t.regex(
    refusal(() => decode(long)),
    /json: cannot unmarshal number into Go value of type struct/,
  );
});

test('YAML bodies use YAML 1.1 scalars, but times of day and dates stay strings', (t) => {
  const yaml = decodeAs('application/yaml');
  t.deepEqual(yaml('data: {a: "y", b: 22:22, c: 2024-01-01}\nimmutable: y\n').object, {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    data: { a: 'y', b: '22:22', c: '2024-01-01' },
    immutable: true,
  });
  t.regex(
    refusal(() => yaml('data:\n  a: y\n')),
    /cannot unmarshal bool into Go struct field ConfigMap.data of type string/,
  );
  t.regex(
    refusal(() => yaml('data:\n  a: b\n  a: c\n')),
    /strict decoding error: yaml: unmarshal errors:\n {2}line 3: key "a" already set in map/,
  );
  t.regex(
    refusal(() => yaml('a: [b')),
    /error converting YAML to JSON: yaml: line 1: /,
  );
});

test('the slow parser agrees with JSON.parse on valid JSON', async (t) => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.constantFrom(undefined, 2), (value, indent) => {
      const text = JSON.stringify(value, undefined, indent);
      t.deepEqual(parseSlowly(text), { value: JSON.parse(text), duplicates: [] });
      t.deepEqual(JSON.stringify(parseJson(Buffer.from(text)).value), JSON.stringify(JSON.parse(text)));
    }),
    { numRuns: 300 },
  );
  t.pass();
});

test('the slow parser rejects exactly the inputs that JSON.parse rejects', async (t) => {
  await fc.assert(
    fc.property(
      fc.jsonValue(),
      fc.nat(),
      fc.constantFrom('', '"', '{', ']', ',', '\\', 'e', '-', '\n'),
      (value, at, put) => {
        const text = JSON.stringify(value);
        const broken = text.slice(0, at % text.length) + put + text.slice((at % text.length) + 1);
        let good = true;
        try {
          JSON.parse(broken);
        } catch {
          good = false;
        }
        if (good) t.notThrows(() => parseSlowly(broken));
        else t.throws(() => parseSlowly(broken), { instanceOf: JsonSyntaxError });
      },
    ),
    { numRuns: 300 },
  );
  t.pass();
});

test('the single-pass decoder gives the same objects, warnings and errors as the slow path', async (t) => {
  const pod = 'io.k8s.api.core.v1.Pod';
  const told = (text: string, mode: FieldValidation) => {
    try {
      const { object, warnings } = decode(text, pod, mode);
      return { object: JSON.stringify(object), warnings };
    } catch (error) {
      if (error instanceof BadRequestError) return { error: error.message };
      throw error;
    }
  };
  const careful = 'unknown field "careful"';
  await fc.assert(
    fc.property(podTexts('"last":1'), (text) => {
      // A number that may have lost precision forces the slow path.
      const slow = text.replace(/"last":1}$/, '"careful":1e400}');
      const [hasty, other] = [told(text, 'Warn'), told(slow, 'Warn')];
      if ('error' in hasty) return t.is(other.error, hasty.error);
      const warnings = hasty.warnings.map((warning) => (warning === 'unknown field "last"' ? careful : warning));
      t.deepEqual(other, { ...hasty, warnings });
      t.deepEqual(told(text, 'Ignore'), { object: hasty.object, warnings: [] });
      const refused = `Pod in version "v1" cannot be handled as a Pod: strict decoding error: ${hasty.warnings.join(', ')}`;
      t.deepEqual(told(text, 'Strict'), { error: refused });
      const { value, duplicates } = parseJson(Buffer.from(text));
      t.deepEqual({ value, duplicates }, parseSlowly(text));
    }),
    { numRuns: 1000 },
  );
  t.pass();
});

test('free-form values may be nested at most 1,000 levels deep', (t) => {
  const revision = (depth: number) =>
    `{"apiVersion":"apps/v1","kind":"ControllerRevision","data":${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}}`;
  const schema = 'io.k8s.api.apps.v1.ControllerRevision';
  t.is(
    refusal(() => decode(revision(1_000), schema)),
    'accepted',
  );
  t.regex(
    refusal(() => decode(revision(1_001), schema)),
    /exceeded max depth$/,
  );
});
