/** Runs the upstream Gateway API conformance suite with real pods: `npm run check -- gateway`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import Docker from 'dockerode';
import { parse } from 'yaml';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import { findServer } from '../../../harness/programs/debian-binary.js';
import { findSkipReason } from '../../../harness/cluster/on-cluster.js';
import { startTroupe } from '../../../harness/cluster/troupe-process.js';

const programs = process.env['TROUPE_GATEWAY_API_PROGRAMS'];
const found = findServer('haproxy');
const why = programs
  ? ((await findSkipReason({ runtime: 'docker' })) ?? (found.binary === undefined ? found.why : undefined))
  : 'npm run check -- gateway builds what it needs';

/** The suite's pods refer to several versions of the echo server. */
const IMAGES = ['v1.5.1', 'v1.6.0-dev.2', 'v1.6.0-dev.3'].map((tag) => `registry.k8s.io/gateway-api/echo-basic:${tag}`);
/** Used by the suite's UDP tests. They do not run here, but all other tests also wait for this pod. */
const IDLE_IMAGE = 'registry.k8s.io/coredns/coredns:v1.12.2';
const PROFILES = 'GATEWAY-HTTP,GATEWAY-GRPC,GATEWAY-TLS,GATEWAY-TCP';
const implementation = { organization: 'troupe', project: 'troupe', url: 'https://troupe.dev', contact: 'none' };

/**
 * Extended HTTP features that are not required: HAProxy cannot mirror requests, and retries are in the experimental
 * channel.
 */
const LEFT_OUT = [
  'HTTPRouteRequestMirror',
  'HTTPRouteRequestMultipleMirrors',
  'HTTPRouteRequestPercentageMirror',
  'HTTPRouteRetry',
  'HTTPRouteRetryBackendTimeout',
  'HTTPRouteRetryConnectionError',
];

interface Part {
  readonly result: string;
  readonly statistics: { readonly Passed: number; readonly Failed: number; readonly Skipped: number };
  readonly failedTests?: readonly string[];
  readonly unsupportedFeatures?: readonly string[];
}

interface Report {
  readonly profiles: readonly { readonly name: string; readonly core: Part; readonly extended?: Part }[];
}

(why ? test.skip : test.serial)(
  `the conformance suite of the Gateway API passes${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-gateway-api-'));
    t.teardown(() => rmSync(folder, { recursive: true, force: true }));
    const echo = { '/echo-basic': { content: readFileSync(path.join(programs!, 'echo-basic')), executable: true } };
    for (const image of IMAGES)
      await buildBusyboxImage(new Docker(), image, { files: echo, changes: ['ENTRYPOINT ["/echo-basic"]'] });
    await buildBusyboxImage(new Docker(), IDLE_IMAGE, { changes: ['ENTRYPOINT ["sh", "-c", "sleep 100000"]'] });
    const env = { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` };
    const troupe = await startTroupe(t, { runtime: 'docker', as: { env } });
    t.regex(
      await troupe.kubectl.ok('get gatewayclasses'),
      /^troupe /m,
      'the types and the class are there when somebody asks for them',
    );
    // The suite reads the supported features from the GatewayClass only once.
    await troupe.kubectl.ok('wait gatewayclass/troupe --for=condition=Accepted --timeout=60s');
    const [reportFile, logFile] = [path.join(programs!, 'report.yaml'), path.join(programs!, 'log.txt')];
    rmSync(reportFile, { force: true });
    const options = {
      'gateway-class': 'troupe',
      'conformance-profiles': PROFILES,
      'report-output': reportFile,
      version: '0',
      'usable-address': '127.0.0.250',
      'unusable-address': '192.0.2.1',
      ...implementation,
    };
    const asked: string[] = JSON.parse(process.env['TROUPE_GATEWAY_API_FLAGS'] ?? '[]');
    const flags = [...Object.entries(options).map(([flag, value]) => `-${flag}=${value}`), ...asked];
    const suite = spawn(path.join(programs!, 'conformance'), ['-test.timeout=55m', '-test.v', ...flags], {
      cwd: folder,
      env: { ...process.env, KUBECONFIG: troupe.kubeconfig },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const log = createWriteStream(logFile);
    for (const stream of [suite.stdout, suite.stderr]) stream.pipe(log, { end: false });
    const [code] = await once(suite, 'close');
    log.end();
    const { profiles }: Report = parse(readFileSync(reportFile, 'utf8'));
    const parts = profiles.flatMap(({ name, core, extended }) => [
      { ...core, title: `${name} core` },
      ...(extended ? [{ ...extended, title: `${name} extended` }] : []),
    ]);
    for (const { title, statistics, failedTests = [] } of parts) {
      const { Passed, Skipped, Failed } = statistics;
      t.log(`${title}: ${Passed} passed, ${Skipped} skipped, ${Failed} failed ${failedTests.join(', ')}`.trim());
    }
    t.log(`the suite's report is ${reportFile}`);
    t.is(code, 0, `the suite's log is ${logFile}`);
    if (asked.length > 0) return;
    // The suite skips features that the GatewayClass does not declare, and still exits with 0.
    t.deepEqual(profiles.map(({ name }) => name).toSorted(), PROFILES.split(',').toSorted());
    const lacking = parts.filter(({ result, statistics }) => result !== 'success' || statistics.Passed === 0);
    t.deepEqual(
      lacking.map(({ title }) => title),
      [],
    );
    t.deepEqual(
      profiles.find(({ name }) => name === 'GATEWAY-HTTP')?.extended?.unsupportedFeatures?.toSorted(),
      LEFT_OUT,
    );
  },
);
