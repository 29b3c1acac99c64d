import test from 'ava';
import { builtInType } from '../../../../../schemas/encoding/body-type.js';
import { decodeObject } from '../../../../../schemas/encoding/decode-object.js';
import { formatOf } from '../../../../../schemas/encoding/media-types.js';
import { BadRequestError } from '../../../../../schemas/errors.js';
import { typeNamed } from '../../../../../schemas/openapi/table.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { hasMessage } from '../../../../../schemas/encoding/protobuf/message-plan.js';
import { fc } from '../../../../harness/fast-check.js';
import { body, bytes, entry, int, varint } from './encode.js';
import { kubectlBodies } from '../../../../harness/fixtures/kubectl-bodies.js';

const core = 'io.k8s.api.core.v1';
const hex = (text: string) => Buffer.from(text, 'hex');
const decoded = (bytes: Uint8Array, schema: string) => {
  const type = builtInType(schema);
  return decodeObject(bytes, formatOf('application/vnd.kubernetes.protobuf', type)!, type, 'Strict').object;
};
const sent = (name: keyof typeof kubectlBodies, schema: string) => decoded(hex(kubectlBodies[name]), schema);
/** Round-trips through JSON, the form in which objects are stored and returned. */
const plain = (value: unknown) => JSON.parse(JSON.stringify(value)) as unknown;

test('a Deployment from kubectl create decodes like its JSON, without omitempty zero values', (t) => {
  t.deepEqual(sent('deployment', 'io.k8s.api.apps.v1.Deployment'), {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', labels: { app: 'web' } },
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: {
          containers: [{ name: 'nginx', image: 'nginx', ports: [{ containerPort: 80 }], resources: {} }],
        },
      },
      strategy: {},
    },
    status: {},
  });
});

test('bytes are base64, and zero values that Kubernetes does not omit stay', (t) => {
  t.deepEqual(sent('secret', `${core}.Secret`).data, { p: 'cQ==' });
  t.is(sent('priorityClass', 'io.k8s.api.scheduling.v1.PriorityClass').value, 0);
});

test('an IntOrString decodes to a number or a string according to its type field', (t) => {
  const port = { port: 80, protocol: 'TCP' };
  t.deepEqual(sent('service', `${core}.Service`).spec.ports, [{ ...port, name: '80-8080', targetPort: 8080 }]);
  t.deepEqual(sent('serviceToName', `${core}.Service`).spec.ports, [{ ...port, name: '80-http', targetPort: 'http' }]);
});

test('kinds that are never stored are decoded too', (t) => {
  const token = sent('tokenRequest', 'io.k8s.api.authentication.v1.TokenRequest');
  t.is(token.spec.expirationSeconds, 1200);
  const review = sent('accessReview', 'io.k8s.api.authorization.v1.SelfSubjectAccessReview');
  t.deepEqual(review.spec, { resourceAttributes: { namespace: 'default', verb: 'get', resource: 'pods' } });
  t.deepEqual(sent('namespace', `${core}.Namespace`).spec, {});
});

test('the schema-or-array and schema-or-bool unions in a CRD are decoded', (t) => {
  const type = (name: string) => bytes(5, name);
  const properties = [
    ...entry(29, 'list', [...type('array'), ...bytes(24, bytes(1, type('string')))]),
    ...entry(29, 'open', [...type('object'), ...bytes(30, int(1, 1))]),
    ...entry(29, 'map', [...type('object'), ...bytes(30, bytes(2, type('integer')))]),
  ];
  const schema = bytes(4, bytes(1, [...type('object'), ...properties]));
  const version = [...bytes(1, 'v1'), ...schema, ...bytes(5, bytes(1, []))];
  const whole = body('apiextensions.k8s.io/v1', 'CustomResourceDefinition', bytes(2, bytes(7, version)));
  const definition = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition';
  const [read] = decoded(whole, definition).spec.versions;
  t.deepEqual(read.subresources, { status: {} });
  t.deepEqual(read.schema.openAPIV3Schema.properties, {
    list: { type: 'array', items: { type: 'string' } },
    open: { type: 'object', additionalProperties: true },
    map: { type: 'object', additionalProperties: { type: 'integer' } },
  });
});

test('the nesting depth of CRD schemas is limited', (t) => {
  let schema: number[] = [];
  for (let i = 0; i < 1100; i++) schema = bytes(28, schema);
  const inner = bytes(2, bytes(7, bytes(4, bytes(1, schema))));
  const whole = body('apiextensions.k8s.io/v1', 'CustomResourceDefinition', inner);
  const definition = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition';
  t.throws(() => decoded(whole, definition), { instanceOf: BadRequestError, message: /exceeded max depth/ });
});

test('DeleteOptions are accepted with the apiVersion of any group', (t) => {
  const options = body('apps/v1', 'DeleteOptions', [
    ...int(1, 0),
    ...bytes(2, bytes(1, 'u')),
    ...int(3, 0),
    ...bytes(5, 'All'),
  ]);
  t.deepEqual(decoded(options, 'io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions'), {
    apiVersion: 'apps/v1',
    kind: 'DeleteOptions',
    gracePeriodSeconds: 0,
    preconditions: { uid: 'u' },
    orphanDependents: false,
    dryRun: ['All'],
  });
});

test('the fields of inline messages are flattened into the parent object', (t) => {
  // An inline LocalObjectReference, and optional: false.
  const configMap = [...bytes(1, bytes(1, 'settings')), ...int(4, 0)];
  const volume = [...bytes(1, 'v'), ...bytes(2, bytes(19, configMap))];
  const probe = [...bytes(1, bytes(2, [...bytes(1, '/'), ...bytes(2, [...int(1, 0), ...int(2, 80)])])), ...int(2, 5)];
  const container = [...bytes(1, 'c'), ...bytes(10, probe)];
  const { spec } = decoded(body('v1', 'Pod', bytes(2, [...bytes(1, volume), ...bytes(2, container)])), `${core}.Pod`);
  t.deepEqual(spec.volumes, [{ name: 'v', configMap: { name: 'settings', optional: false } }]);
  t.deepEqual(spec.containers, [
    { name: 'c', livenessProbe: { httpGet: { path: '/', port: 80 }, initialDelaySeconds: 5 } },
  ]);
});

test('quantities are canonicalized, and an empty one is zero', (t) => {
  const limits = [
    ...entry(1, 'cpu', bytes(1, '0.5')),
    ...entry(1, 'memory', bytes(1, '1024Mi')),
    ...bytes(1, bytes(1, 'pods')),
  ];
  const container = [...bytes(1, 'c'), ...bytes(8, limits)];
  const { spec } = decoded(body('v1', 'Pod', bytes(2, bytes(2, container))), `${core}.Pod`);
  t.deepEqual(spec.containers[0].resources, { limits: { cpu: '500m', memory: '1Gi', pods: '0' } });
});

test('Time drops fractional seconds, MicroTime keeps six digits, and an empty time is omitted', (t) => {
  const lease = 'io.k8s.api.coordination.v1.Lease';
  const at = [...int(1, 1_700_000_000), ...int(2, 1_234_999)];
  const metadata = [...bytes(1, 'l'), ...bytes(8, [])];
  const object = decoded(
    body('coordination.k8s.io/v1', 'Lease', [...bytes(1, metadata), ...bytes(2, [...bytes(3, at), ...bytes(4, [])])]),
    lease,
  );
  t.deepEqual(object.spec, { acquireTime: '2023-11-14T22:13:20.001234Z' });
  t.deepEqual(object.metadata, { name: 'l' });
  const dated = decoded(body('coordination.k8s.io/v1', 'Lease', bytes(1, bytes(8, at))), lease);
  t.is(dated.metadata.creationTimestamp, '2023-11-14T22:13:20Z');
});

test('fieldsV1 in managedFields is decoded as embedded JSON', (t) => {
  const managed = bytes(17, [...bytes(1, 'me'), ...bytes(7, bytes(1, '{"f:data":{}}'))]);
  const { metadata } = decoded(body('v1', 'ConfigMap', bytes(1, managed)), `${core}.ConfigMap`);
  t.deepEqual(metadata.managedFields, [{ manager: 'me', fieldsV1: { 'f:data': {} } }]);
});

test('integers keep their sign and precision, and may be packed', (t) => {
  const pod = (raw: number[]) => decoded(body('v1', 'Pod', bytes(2, raw)), `${core}.Pod`).spec;
  t.is(pod(int(25, -7)).priority, -7);
  t.is(JSON.stringify(pod(int(5, 2n ** 63n - 1n)).activeDeadlineSeconds), '9223372036854775807');
  t.is(JSON.stringify(pod(int(4, -(2n ** 63n))).terminationGracePeriodSeconds), '-9223372036854775808');
  const packed = bytes(14, [...int(2, 7), ...bytes(4, [...varint(1), ...varint(300)]), ...int(4, 5)]);
  t.deepEqual(pod(packed).securityContext, { runAsUser: 7, supplementalGroups: [1, 300, 5] });
});

test('a repeated message field is merged, and unknown fields are skipped', (t) => {
  const group = [...varint((4000 << 3) | 3), ...int(1, 5), ...varint((4000 << 3) | 4)];
  const later = [
    ...int(2000, 9),
    ...bytes(2001, 'new'),
    ...varint((2002 << 3) | 1),
    1,
    2,
    3,
    4,
    5,
    6,
    7,
    8,
    ...varint((2003 << 3) | 5),
    1,
    2,
    3,
    4,
  ];
  const raw = [...bytes(1, bytes(1, 'a')), ...later, ...group, ...bytes(1, bytes(3, 'ns'))];
  t.deepEqual(decoded(body('v1', 'ConfigMap', raw), `${core}.ConfigMap`).metadata, { name: 'a', namespace: 'ns' });
});

test('a __proto__ map key is an ordinary key and does not change the prototype', (t) => {
  const { data } = decoded(body('v1', 'ConfigMap', entry(2, '__proto__', 'x')), `${core}.ConfigMap`);
  t.deepEqual(Object.entries(data as object), [['__proto__', 'x']]);
  t.is(Object.getPrototypeOf(data), Object.prototype);
});

test('the extra field of a user decodes to a map of lists', (t) => {
  const schema = 'io.k8s.api.authentication.v1.SelfSubjectReview';
  const user = [
    ...bytes(1, 'jane'),
    ...entry(4, 'scopes', [...bytes(1, 'a'), ...bytes(1, 'b')]),
    ...bytes(4, bytes(1, 'none')),
  ];
  const review = decoded(body('authentication.k8s.io/v1', 'SelfSubjectReview', bytes(2, bytes(1, user))), schema);
  t.deepEqual(plain(review.status.userInfo), { username: 'jane', extra: { scopes: ['a', 'b'], none: [] } });
});

test('apiVersion and kind may be missing, but must not name another kind', (t) => {
  const schema = `${core}.ConfigMap`;
  t.deepEqual(decoded(body('', '', []), schema), { kind: 'ConfigMap', apiVersion: 'v1' });
  const other = (apiVersion: string, kind: string) =>
    t.throws(() => decoded(body(apiVersion, kind, []), schema), { instanceOf: BadRequestError })?.message;
  t.is(
    other('apps/v1', 'Deployment'),
    'the API version in the data (apps/v1) does not match the expected API version (v1)',
  );
  t.is(
    other('v1', 'Secret'),
    'Secret in version "v1" cannot be handled as a ConfigMap: converting (v1.Secret) to (core.ConfigMap): unknown conversion',
  );
});

for (const [what, bytesSent, message] of [
  ['an empty body', [], 'the object provided is unrecognized (must be of type ConfigMap): empty data (<empty>)'],
  [
    'JSON',
    [...Buffer.from('{}')],
    'the object provided is unrecognized (must be of type ConfigMap): provided data does not appear to be a protobuf message, expected prefix [107 56 115 0] ({})',
  ],
  [
    'the magic prefix alone',
    [107, 56, 115, 0],
    'the object provided is unrecognized (must be of type ConfigMap): empty body (6b387300)',
  ],
  [
    'a truncated envelope',
    [107, 56, 115, 0, 10, 3],
    'the object provided is unrecognized (must be of type ConfigMap): unexpected EOF (6b3873000a03)',
  ],
  [
    'a truncated field',
    [...body('v1', 'ConfigMap', [10, 9])],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: unexpected EOF',
  ],
  [
    'a varint in place of a message',
    [...body('v1', 'ConfigMap', int(1, 1))],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: proto: wrong wireType = 0 for field Metadata',
  ],
  [
    'field number 0',
    [...body('v1', 'ConfigMap', [0, 0])],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: proto: ConfigMap: illegal tag 0 (wire type 0)',
  ],
  [
    'an end-group tag without a start',
    [...body('v1', 'ConfigMap', [12])],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: proto: ConfigMap: wiretype end group for non-group',
  ],
  [
    'an unterminated varint',
    [
      ...body(
        'v1',
        'ConfigMap',
        Array.from({ length: 11 }, () => 255),
      ),
    ],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: proto: integer overflow',
  ],
  [
    'a negative length',
    [...body('v1', 'ConfigMap', [10, ...varint(-1)])],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: proto: negative length found during unmarshaling',
  ],
  [
    'a time outside the RFC 3339 range',
    [...body('v1', 'ConfigMap', bytes(1, bytes(8, int(1, 2n ** 60n))))],
    'ConfigMap in version "v1" cannot be handled as a ConfigMap: Time.MarshalJSON: year outside of range [0,9999]',
  ],
] as const) {
  test(`${what} is a BadRequest with the Kubernetes error message`, (t) => {
    const error = t.throws(() => decoded(Uint8Array.from(bytesSent), `${core}.ConfigMap`), {
      instanceOf: BadRequestError,
    });
    t.is(error?.message, message);
  });
}

test('a randomly corrupted body is either decoded or rejected as a BadRequest', async (t) => {
  const whole = hex(kubectlBodies.deployment);
  const places = fc.nat(whole.length - 1);
  const damages = fc.array(fc.tuple(places, fc.nat(255)), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(damages, fc.nat(whole.length), (changes, length) => {
      const damaged = Buffer.from(whole.subarray(0, length));
      for (const [at, byte] of changes) if (at < length) damaged[at] = byte;
      try {
        decoded(damaged, 'io.k8s.api.apps.v1.Deployment');
      } catch (error) {
        if (!(error instanceof BadRequestError)) throw error;
      }
    }),
    { numRuns: 2000 },
  );
  t.pass();
});

test('every creatable kind and its nested types have a protobuf message, but custom types do not', (t) => {
  const seen = new Set<string>();
  const visit = (schema: string) => {
    if (seen.has(schema)) return;
    seen.add(schema);
    t.true(hasMessage(schema), schema);
    for (const { ref } of Object.values(typeNamed(schema)?.fields ?? {})) if (ref) visit(ref);
  };
  for (const { schema, verbs } of kinds) if (verbs.includes('create')) visit(schema);
  for (const schema of [
    'core.v1.Binding',
    'policy.v1.Eviction',
    'autoscaling.v1.Scale',
    'authentication.v1.TokenRequest',
  ])
    visit(`io.k8s.api.${schema}`);
  t.false(hasMessage('example.org.v1.Widget'));
});
