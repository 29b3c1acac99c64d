import test from 'ava';
import { KnownSecrets } from '../../../../../cli/commands/support-bundle/known-secrets.js';
import { pickFields } from '../../../../../cli/commands/support-bundle/pick-fields.js';
import { redactPatterns } from '../../../../../cli/commands/support-bundle/redact-patterns.js';
import { renderContent } from '../../../../../cli/commands/support-bundle/render-content.js';

test('credentials are removed in the forms in which logs quote them', (t) => {
  const lines = [
    'nats://user:hunter2@a:4222,nats://user:hunter2@b:4222',
    'redis://:hun/ter@2hunter2@host',
    'GET https://host/path?sig=hunter2',
    'http://127.0.0.1:8080/login#hunter2',
    'https://hooks.example/services/T0/B0/hunter2AbcdefghijklmnopqR',
    '--bus-password hunter2 --next',
    "--token='two hunter2'",
    'DB_PASSWORD=hunter2 AWS_SECRET_ACCESS_KEY=hunter2',
    '{"password":"a \\" hunter2"}',
    '{"error":"{\\"apiKey\\":\\"a hunter2\\"}"}',
    'password: hunter2',
    'manifests: db.yaml:7: bad indentation near hunter2',
    '-e SMTP_PASS=hunter2 -e SALT=hunter2',
    'POST https://notify.example/hunter2 failed',
    'Authorization: Basic hunter2',
    'cookie: session=hunter2',
    'troupe join troupe1.hunter2',
    'eyJhbGciOiJSUzI1NiIsImtpZCI6.eyJzdWIi.hunter2',
    '-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----',
    '"-----BEGIN PRIVATE KEY-----\\nhunter2\\n"',
    'Readiness probe failed: hunter2',
    'level=debug msg="form data: {\\"Env\\":[\\"A=hunter2\\"]}"',
    'data[key]: Invalid value: "hunter2": too long',
  ];
  t.deepEqual(
    lines.map(redactPatterns).filter((line) => line.includes('hunter2')),
    [],
  );
});

test('what a reader needs stays', (t) => {
  const lines = [
    'secret "db" not found',
    'failed to renew the token: connection refused',
    '--bus-password-file /etc/troupe/password --authorization-mode RBAC',
    'authorization: RBAC is enforced',
    `registry.example/app@sha256:${'0a'.repeat(32)}`,
    'https://127.0.0.1:6443/api/v1/namespaces/default/pods',
    '/var/lib/troupe/node/pods/Volume1/kubernetes/projected',
    'InPlacePodLevelResourcesVerticalScaling',
  ];
  t.deepEqual(lines.map(redactPatterns), lines);
});

test('known values are removed from free text in each encoding, also if they overlap', (t) => {
  const known = new KnownSecrets();
  known.add(['p@ss "word"', 'abcdefgh', 'efghijkl', 'user: admin\nkey: s3cr3t9\n', 'postgres', 'Running']);
  known.allow('postgres');
  const text = `p%40ss%20%22word%22 p@ss \\"word\\" ${btoa('abcdefgh')} abcdefghijkl s3cr3t9 postgres`;
  t.is(known.redact(text), '[redacted] [redacted] [redacted]= [redacted] [redacted] postgres');
  const items = [{ phase: 'Running', message: 'no abcdefgh', token: 'x' }];
  t.is(
    renderContent({ kind: 'list', items }, known),
    '{"phase":"Running","message":"no [redacted]","token":"[redacted]"}\n',
  );
});

test('only listed fields are copied, also below a value of an unexpected type', (t) => {
  const value = { a: [{ name: 1, value: 2 }], ab: 3, b: 'text', c: { d: 4 } };
  t.is(JSON.stringify(pickFields(value, ['a.name', 'b.name', 'c'])), '{"a":[{"name":1}],"c":{"d":4}}');
});

test("a probe's output and an expanded command are omitted by the reason beside them", (t) => {
  const items = [
    { reason: 'Unhealthy', message: 'Readiness probe failed: first\nhunter2' },
    { reason: 'Failed', message: 'Error: exec: "server hunter2": executable file not found' },
    { state: { waiting: { reason: 'PostStartHookError', message: 'Exec lifecycle hook ([a\nhunter2]) failed' } } },
    { reason: 'CrashLoop', cause: 'Container app cannot start: hunter2', event: 'Liveness probe failed: \nhunter2' },
    { reason: 'Failed', message: 'Error: secret "db" not found' },
  ];
  const text = renderContent({ kind: 'list', items }, new KnownSecrets());
  t.notRegex(text, /hunter2/);
  t.regex(text, /Readiness probe failed.*Container app cannot start.*db\\" not found/s);
});
