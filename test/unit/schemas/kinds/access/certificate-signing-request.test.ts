import test from 'ava';
import { certificateSigningRequest as kind } from '../../../../../schemas/kinds/access/certificate-signing-request.js';
import { aCertificateRequest } from '../../../../harness/fixtures/certificate-request.js';
import { textsOf } from '../texts-of.js';

const metadata = { name: 'anna', creationTimestamp: '2026-01-01T00:00:00Z' };
const context = { nowMs: Date.parse('2026-01-01T00:05:00Z'), uuid: () => 'u' };
const request = aCertificateRequest('anna');
const signerName = 'kubernetes.io/kube-apiserver-client';
const aRequest = (spec: object = {}, status: object = {}) =>
  ({ metadata, spec: { request, signerName, usages: ['client auth'], ...spec }, status }) as any;
const texts = (spec: object) => textsOf(kind.validate(aRequest(spec)));

test('a CSR must be valid PEM, signed with the key that it contains', (t) => {
  t.deepEqual(texts({}), []);
  t.deepEqual(texts({ request: aCertificateRequest('anna', { curve: 'P-256' }) }), []);
  const forged = aCertificateRequest('anna', { isForged: true });
  t.deepEqual(texts({ request: forged }), [
    `spec.request: Invalid value: "${forged}": x509: signature verification failure`,
  ]);
  t.regex(texts({ request: 'eA==' })[0]!, /PEM block type must be CERTIFICATE REQUEST$/);
  const broken = Buffer.from(request, 'base64')
    .toString()
    .replace(/\n.{40}/, '\n');
  t.regex(texts({ request: Buffer.from(broken).toString('base64') })[0]!, /^spec.request: Invalid value/);
});

test('usages, signerName and expirationSeconds are validated with the Kubernetes messages', (t) => {
  t.deepEqual(texts({ usages: [], signerName: 'kubernetes.io/legacy-unknown', expirationSeconds: 60 }), [
    'spec.usages: Required value',
    'spec.signerName: Invalid value: "kubernetes.io/legacy-unknown": the legacy signerName is not allowed via this API version',
    'spec.expirationSeconds: Invalid value: 60: may not specify a duration less than 600 seconds (10 minutes)',
  ]);
  t.deepEqual(texts({ usages: ['signing', 'signing'], signerName: 'mine' }), [
    'spec.usages[1]: Duplicate value: "signing"',
    `spec.signerName: Invalid value: "mine": must be a fully qualified domain and path of the form 'example.com/signer-name'`,
  ]);
  t.deepEqual(texts({ signerName: 'local/x' }), [
    'spec.signerName: Invalid value: "local": should be a domain with at least two segments separated by dots',
  ]);
  t.regex(
    texts({ usages: ['flying'] })[0]!,
    /^spec.usages\[0\]: Unsupported value: "flying": supported values: "any", /,
  );
});

const approved = { type: 'Approved', status: 'True', reason: 'KubectlApprove' };

function approve(previous: any, conditions: object[]) {
  const next = { ...previous, spec: {}, status: { certificate: 'x', conditions } };
  const rules = kind.targetRules!['approval']!;
  rules.prepare(next, previous, context);
  return { next, errors: textsOf(rules.validate(next, previous)) };
}

test('an approval changes only the conditions, and sets their timestamps', (t) => {
  const previous = aRequest();
  const { next, errors } = approve(previous, [approved]);
  t.deepEqual(errors, []);
  t.is(next.spec, previous.spec);
  const now = '2026-01-01T00:05:00Z';
  t.deepEqual(next.status, { conditions: [{ ...approved, lastUpdateTime: now, lastTransitionTime: now }] });
});

test('an Approved condition cannot be removed or combined with Denied', (t) => {
  const previous = approve(aRequest(), [approved]).next;
  t.deepEqual(approve(previous, []).errors, [
    'status.conditions: Forbidden: updates may not remove a condition of type "Approved"',
  ]);
  t.deepEqual(approve(previous, [approved, { type: 'Denied', status: 'False' }]).errors, [
    'status.conditions[1].status: Unsupported value: "False": supported values: "True"',
    'status.conditions: Invalid value: "Denied": Approved and Denied conditions are mutually exclusive',
  ]);
});

test('a status update cannot approve a CSR, set an invalid certificate or change an existing one', (t) => {
  const previous = aRequest();
  const next = { ...previous, status: { certificate: 'eA==', conditions: [approved] } };
  kind.prepareForStatusUpdate?.(next, previous, context);
  t.deepEqual(textsOf(kind.validateStatusUpdate?.(next, previous)), [
    'status.certificate: Invalid value: "<certificate data>": must contain at least one CERTIFICATE PEM block',
    'status.conditions: Forbidden: updates may not add a condition of type "Approved"',
  ]);
  const issued = aRequest({}, { certificate: 'eA==' });
  t.deepEqual(textsOf(kind.validateStatusUpdate?.(aRequest({}, {}), issued)), [
    'status.certificate: Forbidden: updates may not modify existing certificate content',
  ]);
});

test('the table columns show the condition of a CSR', (t) => {
  const status = { conditions: [approved], certificate: 'x' };
  t.deepEqual(kind.cells(aRequest({ username: 'admin', expirationSeconds: 3600 }, status), context.nowMs), [
    'anna',
    '5m',
    signerName,
    'admin',
    '60m',
    'Approved,Issued',
  ]);
  t.is(kind.cells(aRequest(), 0).at(-1), 'Pending');
});
