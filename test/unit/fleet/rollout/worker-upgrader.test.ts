/** A worker's upgrader with real files and signatures. The control plane and the trial are scripted. */
import { hash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import { installPackage } from '../../../../fleet/rollout/install-package.js';
import { type PackageManifest, partFile, signManifest } from '../../../../fleet/rollout/package-manifest.js';
import { packProgram } from '../../../../fleet/rollout/program-archive.js';
import type { UpgradeOffer, UpgradeReport } from '../../../../fleet/rollout/rollout.js';
import { readUpgradeState } from '../../../../fleet/rollout/upgrade-state.js';
import { WorkerUpgrader, type WorkerUpgraderDependencies } from '../../../../fleet/rollout/worker-upgrader.js';
import { ensureFleetCertificates } from '../../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { InstalledVersions } from '../../../../fleet/versions/installed-versions.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { release } from '../../../../schemas/release.js';
import type { Progress } from '../../../../server/process/progress.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

const [OLD, NEW] = ['0.2.0-000000000000', '99.0.0-111111111111'];
const CHUNK_BYTES = 1_000;

function setUp(t: ExecutionContext) {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-upgrader-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const [data, source, clock] = [path.join(root, 'data'), path.join(root, 'source'), new ManualClock()];
  const directory = new FleetDirectory(path.join(root, 'fleet.json'));
  directory.write({
    format: 1,
    cluster: 'prod',
    clusterId: 'a1',
    machine: 'w1',
    data,
    controlMachines: [{ name: 'm1', address: '127.0.0.1' }],
    ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  });
  ensureFleetCertificates(directory, directory.read(), { clock, random: new SystemRandom() });
  const versions = new InstalledVersions(data);
  mkdirSync(versions.directoryOf(OLD), { recursive: true });
  versions.select(OLD);
  mkdirSync(path.join(source, 'build/bundle'), { recursive: true });
  writeFileSync(path.join(source, 'flags.json'), '[]');
  writeFileSync(path.join(source, 'build/bundle/main.js'), randomBytes(5 * CHUNK_BYTES));

  const served = new Map<string, Buffer>();
  const serve = (content: Buffer) => {
    const packed = gzipSync(content);
    served.set(hash('sha256', packed), packed);
    return { sha256: hash('sha256', packed), bytes: packed.length, unpackedBytes: content.length };
  };
  const manifest: PackageManifest = {
    id: 100,
    name: NEW,
    release: { ...release, version: '99.0.0' },
    program: serve(packProgram(source)),
    nodeVersion: 'v99.0.0',
    node: { [process.arch]: serve(Buffer.from('another node')) },
    timeoutMs: 60_000,
    allowsDowngrade: false,
  };
  const seen = { reports: [] as UpgradeReport[], offsets: [] as number[], trials: 0 };
  const script = {
    isReachable: true,
    allowsRestart: true,
    trial: (async () => ({ kind: 'crashed', reason: 'it exited' })) as WorkerUpgraderDependencies['tryVersion'],
  };
  const start = (handOver?: WorkerUpgraderDependencies['handOver']) =>
    new WorkerUpgrader({
      directory,
      clock,
      logger: silentLogger,
      progress: { print: () => {} } as unknown as Progress,
      client: {
        report: async (report) => seen.reports.push(report) > 0 && script.allowsRestart,
        isReachable: async () => script.isReachable,
        // Each connection breaks after one chunk.
        sourceOf: ({ sha256 }) =>
          async function* (offset) {
            seen.offsets.push(offset);
            yield served.get(sha256)!.subarray(offset, offset + CHUNK_BYTES);
          },
      },
      assertSupportsSettings: () => {},
      handOver,
      tryVersion: (...args) => {
        seen.trials++;
        return script.trial(...args);
      },
    });
  const offerOf = (changes: Partial<PackageManifest> = {}, offeredMs = 1): UpgradeOffer => ({
    ...signManifest({ ...manifest, ...changes }, directory.secret('caKey')),
    offeredMs,
  });
  /** Each call is a new process. Resolves with its last report. */
  const follow = async (offer = offerOf()) => {
    await start().accept(offer);
    const { state, message } = seen.reports.at(-1)!;
    return message === undefined ? state : `${state}: ${message}`;
  };
  return {
    root,
    data,
    source,
    directory,
    clock,
    versions,
    served,
    serve,
    manifest,
    seen,
    script,
    start,
    offerOf,
    follow,
  };
}

test('a package is downloaded across broken connections and installed whole, but not selected yet', async (t) => {
  const { source, data, versions, seen, script, follow } = setUp(t);
  script.allowsRestart = false;
  t.is(await follow(), 'Restarting');
  t.is(seen.trials, 0, 'the control plane refused the restart');
  t.deepEqual(seen.offsets, [0, 1000, 2000, 3000, 4000, 5000, 0]);
  t.deepEqual(packProgram(versions.directoryOf(NEW)), packProgram(source));
  t.is(readFileSync(versions.commandOf(NEW)![0], 'utf8'), 'another node');
  t.deepEqual(readdirSync(path.join(data, 'programs/packages')), []);
  t.is(versions.selection!.current, OLD);
  versions.select(NEW);
  t.is(await follow(), 'Upgraded');
});

test('a process that cannot run a trial installs the package, and leaves all attempts to its successor', async (t) => {
  const { data, versions, seen, start, offerOf } = setUp(t);
  const handedOver = Promise.withResolvers<void>();
  const handOver = (): Promise<never> => {
    handedOver.resolve();
    return new Promise(() => {});
  };
  void start(handOver).accept(offerOf());
  await handedOver.promise;
  t.truthy(versions.commandOf(NEW));
  t.deepEqual([seen.trials, readUpgradeState(data).trials], [0, 0]);
  t.false(seen.reports.some(({ state }) => state === 'Restarting'));
});

test('a download resumes after a restart, and starts over if a power cut damaged it', async (t) => {
  for (const isDamaged of [false, true]) {
    const { data, manifest, served, seen, script, follow } = setUp(t);
    const file = partFile(data, manifest.id, manifest.program);
    mkdirSync(path.dirname(file), { recursive: true });
    const head = served.get(manifest.program.sha256)!.subarray(0, 4_500);
    writeFileSync(`${file}.partial`, isDamaged ? Buffer.alloc(head.length) : head);
    script.allowsRestart = false;
    t.is(await follow(), 'Restarting');
    t.deepEqual(seen.offsets, isDamaged ? [4500, 0, 1000, 2000, 3000, 4000, 5000, 0] : [4500, 0]);
  }
});

type Lab = ReturnType<typeof setUp>;
const withArchive = ({ offerOf, serve }: Lab, index: unknown, content = 'x') =>
  offerOf({ program: serve(Buffer.from(`${JSON.stringify(index)}\n${content}`)) });
const withServed = ({ offerOf, served, manifest }: Lab, change: (bytes: Buffer) => Buffer) => {
  served.set(manifest.program.sha256, change(served.get(manifest.program.sha256)!));
  return offerOf();
};
const refusals: Record<string, [RegExp, (lab: Lab) => UpgradeOffer]> = {
  'a changed manifest': [/not signed/, ({ offerOf }) => ({ ...offerOf(), manifest: offerOf({ id: 101 }).manifest })],
  'no signature': [/not signed/, ({ offerOf }) => ({ ...offerOf(), signature: '' })],
  "the signature of a server's key": [
    /not signed/,
    ({ manifest, directory }) => ({ ...signManifest(manifest, directory.secret('key')), offeredMs: 1 }),
  ],
  'a name that is a path': [/manifest is invalid/, ({ offerOf }) => offerOf({ name: '../0.3.0-111111111111' })],
  'a part above the size limit': [
    /size limits/,
    ({ offerOf, manifest }) => offerOf({ program: { ...manifest.program, bytes: 2 ** 30 } }),
  ],
  'another architecture': [
    /no Node.js v99.0.0 for/,
    ({ offerOf, manifest }) => offerOf({ node: { s390x: manifest.program } }),
  ],
  'changed content': [/SHA-256/, (lab) => withServed(lab, (bytes) => Buffer.from(bytes).fill(0, 10, 20))],
  'more bytes than signed': [/larger than/, (lab) => withServed(lab, (bytes) => Buffer.concat([bytes, bytes]))],
  'more unpacked bytes than signed': [
    /larger than 10 bytes/,
    ({ offerOf, manifest }) => offerOf({ program: { ...manifest.program, unpackedBytes: 10 } }),
  ],
  'a relative entry outside its directory': [/invalid entry/, (lab) => withArchive(lab, [['a/../../../escaped', 1]])],
  'an absolute entry': [/invalid entry/, (lab) => withArchive(lab, [[path.join(lab.data, 'escaped'), 1]])],
  'a truncated archive': [/do not match its size/, (lab) => withArchive(lab, [['a', 2]])],
};
for (const [title, [reason, makeOffer]] of Object.entries(refusals))
  test(`a package with ${title} fails, runs nothing and leaves nothing behind`, async (t) => {
    const lab = setUp(t);
    t.regex(await lab.follow(makeOffer(lab)), new RegExp(`^Failed: .*${reason.source}`));
    t.is(lab.seen.trials, 0);
    const left = readdirSync(lab.data, { recursive: true, encoding: 'utf8' }).map((name) => path.basename(name));
    t.deepEqual(
      left.filter((name) => !['programs', 'packages', 'chosen.json', 'rollout.json'].includes(name)),
      [OLD],
    );
  });

test('nothing is downloaded if the disk is nearly full', async (t) => {
  const { data, manifest } = setUp(t);
  const install = installPackage(
    data,
    manifest,
    async () => t.fail(),
    () => 50e6,
  );
  await t.throwsAsync(install, { message: /has 50.0 MB free, but the upgrade needs 100.0 MB/ });
});

test('a worker that has the same Node.js needs none for its architecture', async (t) => {
  const { versions, script, offerOf, follow } = setUp(t);
  script.allowsRestart = false;
  t.is(await follow(offerOf({ nodeVersion: process.version, node: {} })), 'Restarting');
  t.true(existsSync(versions.commandOf(NEW)![0]));
});

test('the package of an earlier rollout is refused, and a lower version needs --allow-downgrade', async (t) => {
  const { seen, offerOf, follow } = setUp(t);
  const lower = { release: { ...release, version: '0.1.10' } };
  t.is(await follow(offerOf(lower)), 'Newer');
  t.regex(await follow(offerOf({ id: 99 }, 2)), /^Failed: .*earlier rollout/);
  t.is(seen.trials, 0);
  await follow(offerOf({ ...lower, id: 101, allowsDowngrade: true }, 3));
  t.is(seen.trials, 1);
});

test('a version that crashes is removed, and is tried again only for a new offer', async (t) => {
  const { versions, seen, offerOf, follow } = setUp(t);
  const failure = `Failed: rolled back to ${OLD}, because ${NEW} is broken: it exited`;
  t.deepEqual([await follow(), await follow(), seen.trials], [failure, failure, 1]);
  t.is(versions.commandOf(NEW), undefined);
  await follow(offerOf({}, 2));
  t.is(seen.trials, 2);
});

test('a timeout counts against the version only if the control plane was reachable midway and afterwards', async (t) => {
  for (const [midway, afterwards] of [
    [true, true],
    [true, false],
    [false, true],
  ] as const) {
    const { clock, seen, script, follow } = setUp(t);
    script.trial = async (_, timeoutMs) => {
      script.isReachable = midway;
      clock.jump(timeoutMs);
      script.isReachable = afterwards;
      return { kind: 'timedOut', reason: 'it did not register' };
    };
    const isBroken = midway && afterwards;
    t.regex(await follow(), isBroken ? /is broken: it did not register/ : /after 3 attempts, because .* unreachable/);
    t.is(seen.trials, isBroken ? 1 : 3);
  }
});

test('a version during which the machine restarts three times has failed', async (t) => {
  const { seen, script, start, offerOf, follow } = setUp(t);
  script.trial = () => new Promise(() => {});
  for (const trials of [1, 2, 3]) {
    void start().accept(offerOf());
    while (seen.trials < trials) await settle();
  }
  t.regex(await follow(), /^Failed: rolled back .* after 3 attempts, because the machine restarted/);
  t.is(seen.trials, 3);
});
