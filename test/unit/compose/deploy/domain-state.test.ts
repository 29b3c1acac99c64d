import test from 'ava';
import { type DomainFacts, domainStateOf } from '../../../../compose/deploy/domain-state.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { certificateFor } from '../../../harness/cluster/ingress-proxy-fixture.js';

const anObject = (kind: string, body: object) => ({ kind, metadata: { name: 'tls' }, ...body }) as KubeObject;
const secretsFor = (host: string) => [anObject('Secret', { data: { 'tls.crt': btoa(certificateFor(host).chain) } })];

function judge(facts: Partial<DomainFacts>, addresses = ['192.0.2.1']): string {
  const spec = { tls: [{ secretName: 'tls' }], rules: [{ host: 'a.example' }] };
  const ingress = anObject('Ingress', { spec, status: { loadBalancer: { ingress: addresses.map((ip) => ({ ip })) } } });
  const { phase, notes } = domainStateOf(ingress, { secrets: [], issuance: [], nowMs: Date.now(), ...facts });
  return [phase, ...notes].join(' ');
}

test('a domain is ready only with a serving node and a current certificate for its name', (t) => {
  const secrets = secretsFor('a.example');
  t.is(judge({ secrets, issuance: 'not installed' }), 'ready');
  t.regex(judge({ secrets }, ['127.0.0.1']), /^ready Only the node itself/);
  t.regex(judge({ secrets }, []), /^pending No node serves it/);
  t.regex(judge({ secrets, nowMs: Date.now() + 2 * 86_400_000 }), /^pending Its certificate/);
  t.regex(judge({ secrets: secretsFor('b.example') }), /^pending Its certificate/);
  t.regex(judge({ secrets: [anObject('Secret', { data: { 'tls.crt': '' } })] }), /is not issued yet/);
});

test('a missing add-on or issuer, or a failed attempt, is reported without waiting', (t) => {
  t.regex(judge({ issuance: 'not installed' }), /^blocked .*troupe addon enable cert-manager/);
  const request = anObject('CertificateRequest', {
    metadata: { ownerReferences: [{ name: 'tls', controller: true }] },
    spec: { issuerRef: { kind: 'ClusterIssuer', name: 'acme' } },
    status: { conditions: [{ type: 'Ready', reason: 'Pending', message: 'Referenced "ClusterIssuer" not found: x' }] },
  });
  t.regex(judge({ issuance: [request] }), /^blocked .*ClusterIssuer acme does not exist.*--acme-email/);
  const issuance = [anObject('Certificate', { status: { lastFailureTime: '2020-01-01T00:00:00Z' } })];
  t.regex(judge({ issuance }), /^blocked .*due at 2020-01-01T01:00:00Z/);
  t.regex(judge({ issuance, secrets: secretsFor('a.example') }), /^ready Its certificate is not renewed/);
});

test('a renewal that makes no progress is reported, although no attempt has failed', (t) => {
  const secrets = secretsFor('a.example');
  const issuingFor = (seconds: number) => {
    const lastTransitionTime = formatTime(Date.now() - seconds * 1_000);
    return anObject('Certificate', {
      status: { conditions: [{ type: 'Issuing', status: 'True', lastTransitionTime }] },
    });
  };
  t.is(judge({ secrets, issuance: [issuingFor(0)] }), 'ready');
  t.regex(judge({ secrets, issuance: [issuingFor(90)] }), /^ready Its certificate is not renewed.*reach the CA/);
  t.regex(judge({ issuance: [issuingFor(90)] }), /^pending Its certificate is not issued yet.*reach the CA/);
  const spec = { dnsName: 'a.example', type: 'HTTP-01' };
  const challenge = anObject('Challenge', { spec, status: { reason: 'Waiting for HTTP-01 challenge propagation' } });
  t.regex(judge({ secrets, issuance: [challenge] }), /^ready Its certificate is not renewed.*DNS record/);
});
