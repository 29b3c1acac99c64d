/** cert-manager obtains a certificate for an Ingress by HTTP-01 and renews it while a client keeps sending requests. */
import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import Docker from 'dockerode';
import { DnsServer } from '../../node-agent/dns/dns-server.js';
import { codeOnly } from '../../node-agent/dns/reply.js';
import { readQuery } from '../../node-agent/dns/query.js';
import { buildBusyboxImage } from '../../node-agent/containers/docker/local-image.js';
import { aDeployment, aPod } from '../harness/a-workload.js';
import { findServer } from '../harness/debian-binary.js';
import { requestProxy, certificateFor } from '../harness/ingress-proxy-fixture.js';
import { TEST_IMAGE } from '../harness/images.js';
import { until } from '../harness/kubectl-session.js';
import { freePort } from '../harness/nats-server.js';
import { findSkipReason } from '../harness/on-cluster.js';
import { startTroupe } from '../harness/troupe-process.js';

const programs = process.env['TROUPE_ACME_PROGRAMS'];
const found = findServer('haproxy');
const missing = (await findSkipReason({ runtime: 'docker' })) ?? (found.binary === undefined ? found.why : undefined);
const why = programs ? missing : 'npm run check:acme builds what it needs';
const check = why ? test.skip : test.serial;

const HOST = 'shop.example';
const SOLVER = 'troupe/test-acmesolver:1';
const MANAGER = 'cert-manager';
const namespaced = (object: object) => ({ ...object, namespace: MANAGER });

/** A pod that runs a binary from a hostPath volume. */
const runs = (name: string, args: readonly string[], volumes: readonly object[] = [], mounts: readonly object[] = []) =>
  aPod(name, {
    image: TEST_IMAGE,
    command: [`/programs/${name}`, ...args],
    container: { volumeMounts: [{ name: 'programs', mountPath: '/programs', readOnly: true }, ...mounts] },
    pod: { serviceAccountName: 'default', volumes: [{ name: 'programs', hostPath: { path: programs } }, ...volumes] },
  });

/** Only the first certificate in a Secret's `tls.crt` counts. */
const fingerprintOf = (base64: string): string => new X509Certificate(Buffer.from(base64, 'base64')).fingerprint256;

const pebbleSettings = {
  pebble: {
    listenAddress: '0.0.0.0:14000',
    managementListenAddress: '0.0.0.0:15000',
    certificate: '/settings/chain',
    privateKey: '/settings/key',
    httpPort: 80,
    tlsPort: 443,
    retryAfter: { authz: 1, order: 1 },
    profiles: { default: { description: 'default', validityPeriod: 7_776_000 } },
  },
};

const authority = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: MANAGER } },
  {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: MANAGER },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [namespaced({ kind: 'ServiceAccount', name: 'default' })],
  },
  {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: namespaced({ name: 'pebble' }),
    data: { 'pebble.json': JSON.stringify(pebbleSettings), ...certificateFor('pebble') },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: namespaced({ name: 'pebble' }),
    spec: { selector: { app: 'pebble' }, ports: [{ port: 14_000 }] },
  },
];

const issuer = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'ClusterIssuer',
  metadata: { name: 'pebble' },
  spec: {
    acme: {
      server: `https://pebble.${MANAGER}:14000/dir`,
      skipTLSVerify: true,
      privateKeySecretRef: { name: 'account' },
      solvers: [{ http01: { ingress: {} } }],
    },
  },
};

const page = 'mkdir /www; echo hello > /www/index.html; exec httpd -f -p 8080 -h /www';
const web = aDeployment('web', { replicas: 1, image: TEST_IMAGE, command: ['sh', '-c', page] });
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }] },
};
/** A typical Ingress that allows only loopback clients. The allowlist must not block the ACME challenge. */
const ingress = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: {
    name: 'shop',
    annotations: {
      'cert-manager.io/cluster-issuer': 'pebble',
      'nginx.ingress.kubernetes.io/whitelist-source-range': '127.0.0.0/8',
    },
  },
  spec: {
    tls: [{ hosts: [HOST], secretName: 'shop-tls' }],
    rules: [
      {
        host: HOST,
        http: {
          paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }],
        },
      },
    ],
  },
};

check(
  `cert-manager gets a certificate by HTTP-01, and renews it without a failed request${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    // The upstream DNS server answers every query with NXDOMAIN.
    const outside = await DnsServer.start('127.0.0.1', 0, async (message) => {
      const query = readQuery(message);
      return query && 'question' in query ? codeOnly({ ...query, code: 3 }) : undefined;
    });
    t.teardown(() => outside.stop());
    const ports = { http: await freePort(), https: await freePort() };
    const troupe = await startTroupe(t, {
      runtime: 'docker',
      flags: ['--edge-ports', `${ports.http},${ports.https}`, '--dns-upstream', `127.0.0.1:${outside.port}`],
      as: { env: { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` } },
    });
    const k = troupe.kubectl;
    await buildBusyboxImage(new Docker(), SOLVER, {
      files: { '/acmesolver': { content: readFileSync(path.join(programs!, 'acmesolver')), executable: true } },
      changes: ['ENTRYPOINT ["/acmesolver"]', 'USER 1000'],
    });
    const definitions = readdirSync(path.join(programs!, 'crds')).filter((name) => name.startsWith('crd-'));
    for (const name of definitions) {
      const text = readFileSync(path.join(programs!, 'crds', name), 'utf8');
      await k.ok('apply --server-side -f -', { input: text.replaceAll(/\{\{.*?\}\}/g, MANAGER) });
    }
    await k.apply(...authority);
    const settings = { name: 'settings', configMap: { name: 'pebble' } };
    await k
      .in(MANAGER)
      .apply(
        runs(
          'pebble',
          ['-config', '/settings/pebble.json'],
          [settings],
          [{ name: 'settings', mountPath: '/settings' }],
        ),
        runs('controller', ['--leader-elect=false', `--acme-http01-solver-image=${SOLVER}`, '--v=2']),
      );
    await k.in(MANAGER).ok('wait --for=condition=Ready pod --all --timeout=60s');
    await k.apply(web, service, issuer, ingress);

    const seen = async () => requestProxy(ports, { host: HOST, isTls: true });
    const secretOf = async () => (await k.run('get secret shop-tls -o jsonpath={.data.tls\\.crt}')).stdout;
    const told = async () => [
      await k.ok('get events,ingress,pods,challenges,orders,certificates -A'),
      (await k.in(MANAGER).run('logs controller --tail=60')).stdout,
    ];
    const first = await until(secretOf, (text) => text !== '', 120_000).catch(async (error: Error) => {
      t.log(...(await told()));
      throw error;
    });
    await until(seen, ({ status, fingerprint }) => status === 200 && fingerprint === fingerprintOf(first));

    const answers: Record<string, number> = {};
    const shown = new Set<string | undefined>();
    let isOver = false;
    t.teardown(() => void (isOver = true));
    const client = (async () => {
      while (!isOver) {
        const answer = await seen().then(
          ({ status, fingerprint }) => {
            shown.add(fingerprint);
            return String(status);
          },
          ({ message }: Error) => message,
        );
        answers[answer] = (answers[answer] ?? 0) + 1;
      }
    })();
    const { status } = await k.get('certificate shop-tls');
    const renewal = { type: 'Issuing', status: 'True', reason: 'ManuallyTriggered', message: 'renewed by hand' };
    const patch = JSON.stringify({ status: { conditions: [...status.conditions, renewal] } });
    await k.ok(['patch', 'certificate', 'shop-tls', '--subresource=status', '--type=merge', '-p', patch]);
    const second = await until(secretOf, (text) => text !== first && text !== '', 120_000);
    await until(
      async () => [...shown],
      (all) => all.includes(fingerprintOf(second)),
    );
    isOver = true;
    await client;
    t.deepEqual([...shown], [first, second].map(fingerprintOf), 'clients saw the old one, the new one and no other');
    t.deepEqual(Object.keys(answers), ['200']);
    t.log(answers);
  },
);
