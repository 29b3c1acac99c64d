import test from 'ava';
import { findInCertificate, findInChallenge } from '../../../../../features/problems/finder/certificate-findings.js';
import { findInSecret } from '../../../../../features/problems/finder/cluster-findings.js';
import type { ListLookup } from '../../../../../features/problems/finder/finding.js';
import { findInIngress } from '../../../../../features/problems/finder/ingress-findings.js';
import { findInPod } from '../../../../../features/problems/finder/pod-findings.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import type { CacheEntry } from '../../../../../runtime/views/resource-cache.js';
import { builtInIngressClass } from '../../../../../schemas/kinds/networking/default-ingress-class.js';
import type { KubeObject, Pod } from '../../../../../schemas/meta/object.js';
import { rsaCertificate } from '../../../../harness/fixtures/rsa-certificate.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { namespaces, startStage } from '../../../../harness/stage/stage.js';

function anIngress(
  name: string,
  { service = 'web', port = {} as object, host = name, path = '/', metadata = {} } = {},
) {
  const backend = { service: { name: service, port: 'name' in port ? port : { number: 80, ...port } } };
  const rules = [{ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { namespace: 'default', name, ...metadata },
    spec: { rules, tls: [{ secretName: name }] },
  };
}

test('Ingresses without their Service, port, host or certificate are problems, and similar ones are not', async (t) => {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  const ofStack = { labels: { 'stack.troupe.dev/name': 'shop' } };
  const annotated = { annotations: { 'cert-manager.io/cluster-issuer': 'acme' } };
  const named = (name: string) => ({ namespace: 'default', name });
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'Service', metadata: named('web'), spec: { ports: [{ name: 'http', port: 80 }] } },
    { apiVersion: 'v1', kind: 'Secret', metadata: named('issued') },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...named('web'), labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 80 }],
      endpoints: [{ addresses: ['10.1.0.1'] }],
    },
    builtInIngressClass(true),
    anIngress('api', { host: 'first', path: '/api' }),
    anIngress('first', { metadata: ofStack, port: { name: 'http' } }),
    anIngress('second', { metadata: ofStack, host: 'first' }),
    anIngress('no-service', { service: 'other' }),
    anIngress('no-port', { port: { number: 8_000 } }),
    anIngress('issued', { metadata: annotated }),
    anIngress('unissued', { metadata: annotated }),
  ]);
  const later = Object.assign(new ManualClock(), { now: () => clock.now() + 60_000 });
  const finder = new ProblemFinder({
    caches: controlPlane.caches,
    kinds: container.resolve(KindCatalog),
    clock: later,
  });
  const { problems } = await finder.find({ namespace: 'default', mayList: async () => true });
  t.deepEqual(problems.map(({ problem: { owner, reason } }) => `${owner.name} ${reason}`).sort(), [
    'no-port IngressBackendMissing',
    'no-service IngressBackendMissing',
    'second DomainTaken',
    'unissued CertificateNotIssued',
  ]);
});

test('the expired certificate of a former domain is no problem, unless something uses it', async (t) => {
  const { controlPlane, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  const name = 'tls.rsa.example';
  const data = { 'tls.crt': btoa(rsaCertificate.chain), 'tls.key': btoa(rsaCertificate.key) };
  const aSecret = (namespace: string, secretName = name) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { namespace, name: secretName },
    type: 'kubernetes.io/tls',
    data,
  });
  const volumes = [{ name: 'tls', secret: { secretName: name } }];
  const spec = { containers: [{ name: 'web', image: 'web' }], volumes };
  await controlPlane.ensure(namespaces('former', 'served', 'mounted', 'foreign'));
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'mounted', name: 'default' } },
  ]);
  await controlPlane.ensure([
    ...['former', 'served', 'mounted'].map((namespace) => aSecret(namespace)),
    aSecret('foreign', 'webhook'),
    anIngress(name, { metadata: { namespace: 'served' } }),
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'mounted', name: 'web' }, spec },
  ]);
  const clock = Object.assign(new ManualClock(), { now: () => Date.UTC(2200, 0) });
  const finder = new ProblemFinder({ caches: controlPlane.caches, kinds: container.resolve(KindCatalog), clock });
  const { problems } = await finder.find({ mayList: async () => true });
  const ofSecrets = problems.map(({ problem }) => problem).filter(({ owner }) => owner.kind === 'Secret');
  t.deepEqual(ofSecrets.map(({ owner, reason }) => `${owner.namespace} ${reason}`).sort(), [
    'foreign CertificateExpiring',
    'mounted CertificateExpiring',
    'served CertificateExpiring',
  ]);
});

test("a Gateway or ListenerSet of another namespace keeps a former domain's certificate in use", async (t) => {
  const metadata = { namespace: 'shop', name: 'tls.rsa.example' };
  const [expiry] = findInSecret(anObject({ metadata, data: { 'tls.crt': btoa(rsaCertificate.chain) } }));
  const spec = { parentRef: { name: 'main' }, listeners: [{ name: 'https', tls: { certificateRefs: [metadata] } }] };
  for (const plural of ['gateways', 'listenersets', 'none']) {
    const entry = { key: 'edge/a', object: anObject({ spec }) } as CacheEntry;
    const list: ListLookup = async (type, namespace) => (type.startsWith(`${plural}.`) && !namespace ? [entry] : []);
    t.is(await expiry!.unless!(async () => undefined, list, 0), plural === 'none');
  }
});

const TIME = '2020-01-01T00:00:00Z';
const anObject = (body: object) => ({ metadata: { name: 'a', creationTimestamp: TIME }, ...body }) as KubeObject;

test('the first failed renewal is a problem at once, and so is one that never starts after a while', (t) => {
  const find = (status: object) =>
    findInCertificate(anObject({ status: { conditions: [{ type: 'Ready', status: 'True' }], ...status } }))[0];
  const reason = 'CertificateRenewalFailed';
  t.like(find({ lastFailureTime: TIME, failedIssuanceAttempts: 1 }), { reason, graceMs: undefined });
  t.regex(find({ lastFailureTime: TIME, failedIssuanceAttempts: 3 })!.advice, /due at 2020-01-01T04:00:00Z/);
  t.like(find({ renewalTime: '2020-03-01T00:00:00Z' }), { reason, sinceMs: Date.UTC(2020, 2), graceMs: 300_000 });
  t.like(find({ conditions: [] }), { reason: 'CertificateNotIssued', graceMs: 300_000 });
});

test("a pod that never opens its domain's port is a problem, although its probe never gives up", (t) => {
  const containers = [{ name: 'web', startupProbe: { periodSeconds: 1, failureThreshold: 2 ** 31 - 1 } }];
  const containerStatuses = [{ name: 'web', ready: false, restartCount: 0, state: { running: { startedAt: TIME } } }];
  const pod = anObject({ spec: { nodeName: 'n', containers }, status: { phase: 'Running', containerStatuses } });
  t.like(findInPod(pod as Pod), [{ reason: 'NotReady', graceMs: 120_000 }]);
});

test("a challenge's advice distinguishes DNS, NAT, another server and a closed port", (t) => {
  const adviceFor = (reason: string, state = 'pending') =>
    findInChallenge(anObject({ spec: { type: 'HTTP-01', dnsName: 'resolve.example' }, status: { reason, state } }))[0]
      ?.advice ?? '';
  const waiting = 'Waiting for HTTP-01 challenge propagation:';
  const selfCheck = `${waiting} failed to perform self check GET request 'http://resolve.example/x': dial tcp`;
  t.regex(
    adviceFor(`${selfCheck}: lookup resolve.example on 10.0.0.1:53: no such host`),
    /does not resolve.*every 10 seconds/,
  );
  t.regex(adviceFor(`${selfCheck} 192.0.2.1:80: i/o timeout`), /hairpin NAT/);
  t.regex(adviceFor(`${waiting} wrong status code '404', expected '200'`), /Another server/);
  t.regex(adviceFor('400 urn:ietf:params:acme:error:dns: NXDOMAIN', 'invalid'), /does not resolve/);
  t.regex(adviceFor('400 urn:ietf:params:acme:error:connection: Timeout', 'invalid'), /port 80 to the internet\.$/);
  t.is(adviceFor('Successfully authorized domain', 'valid'), '');
});

test("a stack's certificate for another name is a problem", async (t) => {
  const lookup = async () => ({ data: { 'tls.crt': btoa(rsaCertificate.chain) } }) as never;
  const isReported = async (host: string) => {
    const ingress = anIngress('web', {
      host,
      metadata: { creationTimestamp: '2027-01-01T00:00:00Z', labels: { 'stack.troupe.dev/name': 'shop' } },
    });
    const spec = { ...ingress.spec, tls: [{ secretName: 'tls', hosts: [host] }] };
    const finding = findInIngress({ ...ingress, spec } as never).find(({ cause }) => cause.includes('is not for'))!;
    return !(await finding.unless!(lookup, async () => [], 0));
  };
  t.deepEqual([await isReported('rsa.example'), await isReported('other.example')], [false, true]);
});
