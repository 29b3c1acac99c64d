import test from 'ava';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { WebhookStage } from '../../harness/stage/webhook-stage.js';
import { aContainer, aPod } from '../schemas/kinds/pod/a-pod.js';
import type { Answer } from '../../harness/stage/on-stage.js';

const PODS = '/api/v1/namespaces/default/pods?dryRun=All';
const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const APPARMOR = 'container.apparmor.security.beta.kubernetes.io/c';

const warningsOf = ({ headers }: Answer): string[] =>
  [headers['warning'] ?? []].flat().map((header) => JSON.parse(header.slice('299 - '.length)));

const withPorts = (...ports: object[]) => ({
  containers: ports.map((port, i) => aContainer({ name: `c${i}`, ports: [port] })),
});

const POD_CASES: readonly (readonly [spec: object, warning: string])[] = [
  [
    withPorts({ name: 'http', containerPort: 80 }, { name: 'http', containerPort: 81 }),
    'spec.containers[1].ports[0]: duplicate port name "http" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
  ],
  [
    withPorts({ containerPort: 80 }, { containerPort: 80 }),
    'spec.containers[1].ports[0]: duplicate port definition with spec.containers[0].ports[0]',
  ],
  [
    withPorts({ containerPort: 80 }, { containerPort: 80, hostPort: 80 }),
    'spec.containers[1].ports[0]: overlapping port definition with spec.containers[0].ports[0]',
  ],
  [
    { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' }] },
    'spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod',
  ],
  [
    { nodeSelector: { 'beta.kubernetes.io/os': 'linux' } },
    'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
  ],
  [{ imagePullSecrets: [{ name: 'a' }, { name: 'a' }] }, 'spec.imagePullSecrets[1].name: duplicate name "a"'],
  [
    {
      volumes: [
        {
          name: 'v',
          configMap: {
            name: 'm',
            items: [
              { key: 'a', path: 'x' },
              { key: 'b', path: 'x/y' },
            ],
          },
        },
      ],
    },
    'volume "v" (ConfigMap "m"): overlapping paths: "x/y" with "x"',
  ],
];

test("a new pod gets Kubernetes' warnings", async (t) => {
  const { api } = await WebhookStage.start(t);
  for (const [spec, warning] of POD_CASES)
    t.deepEqual(warningsOf(await api.request('POST', PODS, aPod(spec))), [warning]);
});

test('an AppArmor annotation becomes a field, with a warning', async (t) => {
  const { api } = await WebhookStage.start(t);
  const answer = await api.request('POST', PODS, aPod({}, { annotations: { [APPARMOR]: 'localhost/mine' } }));
  t.deepEqual(answer.body.spec.containers[0].securityContext, {
    appArmorProfile: { type: 'Localhost', localhostProfile: 'mine' },
  });
  t.deepEqual(warningsOf(answer), [
    `metadata.annotations[${APPARMOR}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
  ]);
});

test('deleting a Job warns that its pods stay, unless the request has a propagation policy', async (t) => {
  const { api } = await WebhookStage.start(t);
  await api.ok('POST', JOBS, { metadata: { name: 'a' }, spec: minimalObjects['jobs.batch']!['spec'] });
  for (const target of [`${JOBS}/a?dryRun=All`, `${JOBS}?dryRun=All`]) {
    t.regex(
      warningsOf(await api.request('DELETE', target)).join(),
      /^child pods are preserved by default when jobs are deleted/,
    );
    t.deepEqual(warningsOf(await api.request('DELETE', `${target}&propagationPolicy=Orphan`)), []);
  }
});

test('a TLS Secret gets a warning unless its key belongs to its certificate', async (t) => {
  const { api } = await WebhookStage.start(t);
  const { certificatePem, keyPem, admin } = await tlsFiles();
  const warningsFor = async (certificate: string, key: string) => {
    const secret = {
      metadata: { name: 'a' },
      type: 'kubernetes.io/tls',
      stringData: { 'tls.crt': certificate, 'tls.key': key },
    };
    return warningsOf(await api.request('POST', '/api/v1/namespaces/default/secrets?dryRun=All', secret));
  };
  t.deepEqual(await warningsFor(certificatePem, keyPem), []);
  t.deepEqual(await warningsFor(certificatePem, admin.key), ['tls: private key does not match public key']);
  t.deepEqual(await warningsFor('', keyPem), ['tls: failed to find any PEM data in certificate input']);
});
