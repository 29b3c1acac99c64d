/**
 * On a new cluster, an Ingress and a Gateway route requests for this machine to their pods, while the pods and Troupe
 * itself restart.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { requestProxy, certificateFor } from '../../harness/cluster/ingress-proxy-fixture.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const found = findServer('haproxy');
const why = (await findSkipReason({ runtime: 'docker' })) ?? (found.binary === undefined ? found.why : undefined);
const check = why ? test.skip : test.serial;

const page = 'mkdir /www; hostname > /www/index.html; httpd -p 8080 -h /www; trap "exit 0" TERM; sleep 100000 & wait';
const web = aDeployment('web', {
  image: TEST_IMAGE,
  command: ['sh', '-c', page],
  container: { readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 } },
});
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }] },
};
/** These types are available in a new cluster without installing CRDs. */
const apiVersion = 'gateway.networking.k8s.io/v1';
const gateway = {
  apiVersion,
  kind: 'Gateway',
  metadata: { name: 'web' },
  spec: {
    gatewayClassName: 'troupe',
    listeners: [{ name: 'http', port: 80, protocol: 'HTTP', hostname: '*.example' }],
  },
};
const route = {
  apiVersion,
  kind: 'HTTPRoute',
  metadata: { name: 'web' },
  spec: {
    parentRefs: [{ name: 'web' }],
    hostnames: ['routed.example'],
    rules: [{ backendRefs: [{ name: 'web', port: 80 }] }],
  },
};

check(
  `an Ingress and a Gateway route to their pods, also during their replacement and after Troupe was killed${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-ingress-'));
    t.teardown(() => rmSync(folder, { recursive: true, force: true }));
    const ports = { http: await freePort(), https: await freePort() };
    const env = { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` };
    const flags = ['--edge-ports', `${ports.http},${ports.https}`];
    const troupe = await startTroupe(t, { runtime: 'docker', flags, as: { env } });
    const k = troupe.kubectl;
    /** Returns the status and the body, or the error code. */
    const ask = (host: string, isTls = false, address = '127.0.0.1'): Promise<string> =>
      requestProxy({ ...ports, address }, { host, isTls }).then(
        ({ status, body }) => `${status} ${body.trim()}`,
        ({ code }: NodeJS.ErrnoException) => code ?? '',
      );

    await k.apply(web, service);
    t.is(await ask('web.example'), 'ECONNREFUSED', 'no port is open without an Ingress');
    await k.ok('create ingress web --rule=web.example/*=web:80');
    await until(
      () => ask('web.example'),
      (answer) => answer.startsWith('200 web-'),
    );
    t.regex(await ask('other.example'), /^404 /);
    await k.ok('create ingress local --rule=web.localhost/*=web:80');
    const page = await until(
      () => k.run(`exec deployment/web -- wget -qO- http://web.localhost:${ports.http}`),
      ({ code }) => code === 0,
    );
    t.regex(
      page.stdout,
      /^web-/,
      'a pod reaches the host by name, although the ingress proxy listens on 127.0.0.1 for other clients',
    );

    const { chain, key } = certificateFor('tls.example');
    const [certificateFile, keyFile] = ['tls.crt', 'tls.key'].map((name) => path.join(folder, name));
    writeFileSync(certificateFile!, chain);
    writeFileSync(keyFile!, key);
    await k.ok('create ingress tls --rule=tls.example/*=web:80,tls=own');
    await k.ok(`create secret tls own --cert=${certificateFile} --key=${keyFile}`);
    await until(
      async () => (await requestProxy(ports, { host: 'tls.example', isTls: true })).certificate,
      (name) => name === 'tls.example',
    );
    t.regex(await ask('tls.example'), /^308 /);

    await k.apply(gateway, route);
    await until(
      () => ask('routed.example'),
      (answer) => answer.startsWith('200 web-'),
    );
    const { conditions, addresses } = await until(
      async () => (await k.get('gateway web')).status,
      ({ conditions, addresses }) => conditions?.[1]?.status === 'True' && addresses?.length > 0,
    );
    t.deepEqual([conditions[1].type, addresses[0].value], ['Programmed', '127.0.0.1']);

    const answers = new Set<string>();
    let isOver = false;
    const client = (async () => {
      while (!isOver) answers.add((await ask('web.example')).replace(/ web-.*/, ''));
    })();
    await k.ok('rollout restart deployment web');
    await troupe.crash();
    await k.ok('rollout status deployment web --timeout=60s');
    isOver = true;
    await client;
    t.deepEqual([...answers], ['200']);
    t.is((await k.get('ingress web')).status.loadBalancer.ingress[0].ip, '127.0.0.1');
    const { stdout } = await runTroupe(['ingress-proxy', '--data', troupe.dataDirectory]);
    t.regex(stdout, /web\.example +\/ +default\/web:80, 2 pods +Ingress\/default\/web/);
    const { stdout: log } = await runTroupe(['ingress-proxy', 'log', '--data', troupe.dataDirectory]);
    t.regex(
      log,
      /^127\.0\.0\.1 - - \[[^\]]+\] "GET \/ HTTP\/1\.1" 200 \d+ "" "" \d+ default\.web\.0\.0 10\.\S+:8080 --$/m,
    );
    t.notRegex(readFileSync(path.join(troupe.dataDirectory, 'edge-access.log'), 'utf8'), /^Server /m);
    const [node] = (await k.get('nodes')).items;
    const metrics = await k.ok(`get --raw /api/v1/nodes/${node.metadata.name}/proxy/metrics`);
    const labels =
      'namespace="default",ingress="web",service="web",host="web.example",path="/",method="GET",status="200"';
    t.regex(metrics, new RegExp(`^nginx_ingress_controller_requests\\{${labels}\\} [1-9]`, 'm'));

    await troupe.stop();
    t.regex(await ask('web.example'), /^200 /, 'the pods and their ingress proxy keep running');

    const address = '127.0.0.2';
    await runTroupe(['settings', 'set', '--edge-address', address, '--data', troupe.dataDirectory]);
    const again = await startTroupe(t, { data: troupe.dataDirectory, asBefore: true, api: '', as: { env } });
    await until(
      () => ask('web.example', false, address),
      (answer) => answer.startsWith('200 web-'),
    );
    t.is(again.url, troupe.url, "a start without flags keeps the proxy's own address, and the API stays where it was");
    await runTroupe(['down', '--data', troupe.dataDirectory]);
    t.deepEqual([await ask('web.example'), await ask('web.example', false, address)], ['ECONNREFUSED', 'ECONNREFUSED']);
  },
);
