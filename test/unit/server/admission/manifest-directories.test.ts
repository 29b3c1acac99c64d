import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManifestDirectories } from '../../../../server/admission/manifest-directories.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const POLICIES = 'validatingadmissionpolicies.admissionregistration.k8s.io';

const aPolicy = (name: string, more = '', expression = 'false') => `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: ${name} }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
  validations: [{ expression: "${expression}" }]
  ${more}
`;
const BINDING = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: b.static.k8s.io }
spec: { policyName: other.static.k8s.io, validationActions: [Deny] }
`;
const VALID = aPolicy('a.static.k8s.io');

function aDirectory(t: ExecutionContext) {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-policies-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return {
    write: (name: string, content: string | Buffer) => writeFileSync(path.join(directory, name), content),
    load: () => new ManifestDirectories(new Map([['ValidatingAdmissionPolicy', directory]])),
  };
}

const namesIn = (manifests: ManifestDirectories) => manifests.of(POLICIES)?.map(({ metadata }) => metadata.name);

for (const [fault, text, message] of [
  ['a name without the suffix', aPolicy('a'), /a\.yaml: the name "a" must end with "\.static\.k8s\.io"/],
  ['an unknown field', aPolicy('a.static.k8s.io', 'failurPolicy: Fail'), /unknown field "spec.failurPolicy"/],
  ['parameters', aPolicy('a.static.k8s.io', 'paramKind: { apiVersion: v1, kind: ConfigMap }'), /spec.paramKind/],
  ['an invalid expression', aPolicy('a.static.k8s.io', '', '1 +'), /validations\[0\]\.expression/],
  ['a duplicate', `${VALID}---\n${VALID}`, /duplicate/],
  ['a binding without its policy', BINDING, /references policy "other.static.k8s.io"/],
  ['another kind', 'apiVersion: v1\nkind: ConfigMap\n', /expected ValidatingAdmissionPolicy or/],
  ['no object', '- 1\n', /expected ValidatingAdmissionPolicy or/],
] as const)
  test(`a directory with ${fault} is refused`, (t) => {
    const { write, load } = aDirectory(t);
    write('a.yaml', text);
    t.throws(load, { message });
  });

test('files as editors save them are read, and their backups are not', (t) => {
  const { write, load } = aDirectory(t);
  write('a.YAML', `\ufeff---\n${VALID}---\n# The end\n`.replaceAll('\n', '\r\n'));
  write('b.yml', Buffer.from(`\ufeff${aPolicy('b.static.k8s.io')}`, 'utf16le'));
  write('empty.yaml', '');
  for (const name of ['a.yaml~', '._a.yaml', 'README.md']) write(name, '\0');
  t.deepEqual(namesIn(load()), ['a.static.k8s.io', 'b.static.k8s.io']);
});

test('a change is loaded, and an invalid change is logged once and ignored', async (t) => {
  const { write, load } = aDirectory(t);
  write('a.yaml', VALID);
  const [manifests, clock, errors] = [load(), new ManualClock(), [] as object[]];
  manifests.follow(clock, { ...silentLogger, error: (fields: object) => void errors.push(fields) });
  write('a.yaml', 'kind: [');
  await clock.advance(30_000);
  t.deepEqual([namesIn(manifests), errors.length], [['a.static.k8s.io'], 1]);
  write('a.yaml', aPolicy('b.static.k8s.io'));
  await clock.advance(10_000);
  t.deepEqual(namesIn(manifests), ['b.static.k8s.io']);
});
