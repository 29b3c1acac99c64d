import test from 'ava';
import type { Conversion } from '../../../../compose/convert/conversion.js';
import { startFirstIfStateless } from '../../../../compose/convert/workload.js';
import { containerOf, convert, podOf, serviceOf, sharedOf, specOf, web } from './converted.js';

const SITE = 'x-troupe: {domains: [shop.example.com], port: 8000}';
const START_FIRST = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };

const specNamed = ({ shared }: Conversion, name: string) => specOf(shared.find((one) => one.metadata.name === name));
const strategyOf = (conversion: Conversion, imageVolumes: readonly string[] | undefined) =>
  specOf(startFirstIfStateless(serviceOf(conversion), imageVolumes).workload).strategy;

test('each domain gets an Ingress with its own certificate, for a Service of ready pods and an open port', async (t) => {
  const conversion = await convert(web('x-troupe: {domains: [Shop.Example.com., web.localhost], port: "8000"}'));
  t.deepEqual([conversion.refusals, conversion.warnings], [[], []]);
  const [secured, local] = sharedOf(conversion, 'Ingress');
  const http = { paths: [{ path: '/', backend: { service: { name: 'web-domain', port: { number: 80 } } } }] };
  const host = 'shop.example.com';
  t.like(secured, {
    metadata: { annotations: { 'cert-manager.io/cluster-issuer': 'acme' } },
    spec: { tls: [{ hosts: [host], secretName: `tls.${host}` }], rules: [{ host, http }] },
  });
  t.like(local, {
    metadata: { annotations: { 'cert-manager.io/cluster-issuer': undefined } },
    spec: { tls: undefined },
  });
  t.like(specNamed(conversion, 'web-domain'), {
    publishNotReadyAddresses: undefined,
    ports: [{ targetPort: 'domain-http' }],
  });
  t.deepEqual(specNamed(conversion, 'domain.web').ingress, [{ ports: [{ port: 'domain-http', protocol: 'TCP' }] }]);
  t.like(containerOf(conversion), {
    ports: [{ name: 'domain-http', containerPort: 8_000 }],
    startupProbe: { tcpSocket: { port: 8_000 } },
  });
});

test('the port is inferred only if the service names one TCP port', async (t) => {
  const withPorts = (keys: string) => convert(web(`x-troupe: {domains: [a.example]}, ${keys}`));
  for (const keys of ['expose: [80]', 'expose: [80/tcp, 53/udp], ports: ["8080:80"]'])
    t.deepEqual(
      containerOf(await withPorts(keys)).ports?.map(({ containerPort }) => containerPort),
      [80],
    );
  for (const keys of ['', 'expose: [80-81]', 'expose: [80], ports: [443]'])
    t.regex((await withPorts(keys)).refusals[0]!.reason, /^add port/);
});

test('wrong settings are refused', async (t) => {
  const cases: readonly (readonly [string, RegExp])[] = [
    [web('x-troupe: {domain: [a.example]}'), /did you mean "domains"/],
    [web('x-troupe: a.example'), /must be a mapping/],
    [web('x-troupe: {port: 80}'), /must be a list/],
    [web('x-troupe: {domains: ["*.a.example"]}'), /wildcard/],
    ...['"https://a.example"', '192.0.2.1', 'web', '""', '7'].map(
      (one) => [web(`x-troupe: {domains: [${one}]}`), /ASCII name/] as const,
    ),
    [web('x-troupe: {domains: [a.example], port: 70000}'), /between 1 and/],
    [web('x-troupe: {domains: [a.example], port: 80, issuer: A_}'), /ClusterIssuer/],
    [web(`deploy: {${SITE}}`), /directly below a service/],
    [web(`${SITE}, network_mode: none`), /without a network/],
    [web(`${SITE}, deploy: {mode: replicated-job}`), /must complete/],
    [web(SITE, `  other: {image: web, ${SITE}}`), /also has shop\.example\.com/],
  ];
  for (const [file, reason] of cases) t.regex((await convert(file)).refusals[0]?.reason ?? '', reason, file);
});

test('a misspelled or misplaced x-troupe is reported, and other extensions are not', async (t) => {
  const codesOf = async (file: string) => (await convert(file)).warnings.map(({ code }) => code);
  for (const file of [web('x-troup: {}'), web('', SITE)]) t.deepEqual(await codesOf(file), ['extension']);
  for (const file of [web('x-group: a'), web(SITE, SITE)]) t.deepEqual(await codesOf(file), []);
});

test('a stateless service starts first, and its old pod gets time for its requests', async (t) => {
  for (const keys of ['', 'tmpfs: /tmp', 'volumes: ["data:/data:ro"]', 'restart: on-failure', 'scale: 3']) {
    const conversion = await convert(web(`${SITE}, ${keys}`, 'volumes: {data: {}}'));
    t.deepEqual(strategyOf(conversion, []), START_FIRST, keys);
    t.like(podOf(conversion), {
      terminationGracePeriodSeconds: 15,
      containers: [{ lifecycle: { preStop: { sleep: { seconds: 5 } } } }],
    });
  }
});

test('two versions never overlap on data or on a port of the host', async (t) => {
  const stopFirst = 'deploy: {update_config: {order: stop-first}}';
  const volumes = ['"data:/data"', '"./data:/data"', '/data'].map((one) => `volumes: [${one}]`);
  for (const keys of [...volumes, 'ports: ["80:80"]', 'network_mode: host', stopFirst])
    t.deepEqual(
      strategyOf(await convert(web(`${SITE}, ${keys}`, 'volumes: {data: {}}')), []),
      { type: 'Recreate' },
      keys,
    );
  t.notDeepEqual(strategyOf(await convert(web(`${SITE}, scale: 2, volumes: [/data]`)), []), START_FIRST);
  for (const imageVolumes of [['/data'], undefined])
    t.deepEqual(strategyOf(await convert(web(SITE)), imageVolumes), { type: 'Recreate' });
  t.deepEqual(strategyOf(await convert(web('')), []), { type: 'Recreate' });
});

test("Traefik's labels publish nothing, and the warning shows their replacement", async (t) => {
  const rule = 'traefik.http.routers.w.rule: "Host(`a.example`) && PathPrefix(`/x`)"';
  const labels = `labels: {${rule}, traefik.http.services.w.loadbalancer.server.port: 81}`;
  for (const keys of [labels, `deploy: {${labels}}`]) {
    const conversion = await convert(web(keys));
    t.deepEqual(sharedOf(conversion, 'Ingress'), []);
    t.regex(conversion.warnings[0]!.reason, /x-troupe: \{ domains: \[a\.example\], port: 81 \}.*middleware/);
  }
  t.deepEqual((await convert(web('labels: [traefik.enable=false]'))).warnings, []);
});
