import test from 'ava';
import { parseEncryptionConfiguration } from '../../../../../runtime/snapshots/encryption/encryption-configuration.js';
import { ConfigurationError } from '../../../../../runtime/snapshots/encryption/field-errors.js';

const secret = Buffer.alloc(32, 1).toString('base64');
const aesgcm = (key: object) => ({ aesgcm: { keys: [key] } });
const right = aesgcm({ name: 'key1', secret });
const file = (resources: unknown[], providers: unknown[] = [right]) => ({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [{ resources, providers }],
});

test('a Kubernetes EncryptionConfiguration is parsed, also with its legacy kind and apiVersion', (t) => {
  for (const spelling of [{}, { apiVersion: 'v1', kind: 'EncryptionConfig' }]) {
    const rules = parseEncryptionConfiguration({
      ...file(['secrets', '*.apps'], [right, { identity: {} }]),
      ...spelling,
    });
    t.deepEqual(rules, [
      {
        resources: ['secrets', '*.apps'],
        providers: [
          { kind: 'aesgcm', keys: [{ name: 'key1', secret: Buffer.alloc(32, 1) }] },
          { kind: 'identity', keys: [] },
        ],
      },
    ]);
  }
});

const refused: [what: string, document: unknown, problem: RegExp][] = [
  ['nothing', null, /^kind: must be EncryptionConfiguration/],
  ['another kind', { ...file(['secrets']), kind: 'Pod' }, /^kind: /],
  ['no resources', file([]), /^resources\[0\]\.resources: Required value/],
  ['no providers', file(['secrets'], []), /^resources\[0\]\.providers: Required value/],
  ['overlapping resources', file(['secrets', '*.']), /overlapping resources/],
  ['a double', file(['secrets', 'secrets']), /the same resource cannot be specified multiple times/],
  ['capitals', file(['Secrets']), /should not contain capital letters/],
  ['a bare wildcard', file(['*']), /use '\*\.'/],
  ['a type in all groups', file(['secrets.*']), /across groups/],
  ['a misspelt field', { ...file(['secrets']), resource: [] }, /^resource: unknown field$/],
  ['two providers in one', file(['secrets'], [{ ...right, identity: {} }]), /more than one provider/],
  ['an unknown provider', file(['secrets'], [{ rot13: {} }]), /rot13: unknown field/],
  ['a KMS v1 provider', file(['secrets'], [{ kms: { name: 'x', endpoint: 'unix:///x' } }]), /only v2 is supported/],
  [
    'a KMS elsewhere',
    file(['secrets'], [{ kms: { apiVersion: 'v2', name: 'x', endpoint: 'tcp://x' } }]),
    /Unix socket/,
  ],
  ['no keys', file(['secrets'], [{ aescbc: {} }]), /aescbc\.keys: Required value/],
  ['a short key', file(['secrets'], [aesgcm({ name: 'a', secret: 'AAAA' })]), /got 3, expected one of \[16 24 32\]/],
  ['a secret that is not base64', file(['secrets'], [aesgcm({ name: 'a', secret: 'ä' })]), /must be base64 encoded/],
  ['a key without a name', file(['secrets'], [aesgcm({ secret })]), /name is a mandatory field/],
];

for (const [what, document, problem] of refused) {
  test(`a file with ${what} is rejected with the field path, without revealing the secret`, (t) => {
    const error = t.throws(() => parseEncryptionConfiguration(document), { instanceOf: ConfigurationError });
    t.true(
      error.problems.some((line) => problem.test(line)),
      error.message,
    );
    t.false(error.message.includes(secret));
  });
}
