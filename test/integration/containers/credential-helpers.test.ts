/** Docker's credential helpers, run as real executables. The last test uses one for a real pull. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { CredentialHelpers } from '../../../node-agent/containers/credential-helpers.js';
import { readLogins } from '../../../node-agent/containers/node-logins.js';
import { authsFor } from '../../../node-agent/pod/registry-auth.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { until, waitFor } from '../../harness/deadlines.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startImageRegistry } from '../../harness/servers/start-image-registry.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const withDocker = why ? test.skip : test;
const answer = (Username: string) => `echo '${JSON.stringify({ Username, Secret: 'open-sesame' })}'`;

/** Each helper appends its name, arguments and input to the file `calls`, and then runs its script. */
function aMachine(t: ExecutionContext, config: object, scripts: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-helpers-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const inside = (name: string) => path.join(directory, name);
  const install = (name: string, script: string) =>
    writeFileSync(
      inside(`docker-credential-${name}`),
      `#!/bin/sh\ncd "\${0%/*}"\necho "${name} $* $(cat)" >> calls\n${script}\n`,
      { mode: 0o755 },
    );
  for (const [name, script] of Object.entries(scripts)) install(name, script);
  writeFileSync(inside('config.json'), JSON.stringify(config));
  const [clock, logged] = [new ManualClock(), [] as unknown[]];
  const env = { PATH: `${directory}:${process.env['PATH']}`, DOCKER_CONFIG: directory };
  const helpers = new CredentialHelpers(clock, { ...silentLogger, warn: (fields) => void logged.push(fields) }, env);
  const lookUp = async (image: string) => {
    const { configs, failures } = await readLogins({ files: [inside('config.json')], helpers }, image);
    const logins = authsFor(image, [], configs).map(
      ({ username, password, identityToken }) => identityToken ?? `${username}:${password}`,
    );
    return [...logins, ...failures];
  };
  const read = (name: string) => (existsSync(inside(name)) ? readFileSync(inside(name), 'utf8') : '');
  return { clock, env, logged, inside, install, lookUp, read };
}

test("a registry's own helper wins over credsStore, and Docker Hub has Docker's name for it", async (t) => {
  const auths = { 'plain.example': { auth: btoa('file:x') }, 'other.example:5000': {} };
  const config = { auths, credsStore: 'store', credHelpers: { 'cloud.example': 'cloud', 'plain.example': '' } };
  const { lookUp, read } = aMachine(t, config, { store: answer('ann'), cloud: answer('<token>') });
  t.deepEqual(await lookUp('cloud.example/app:1'), ['open-sesame']);
  t.deepEqual(await lookUp('other.example:5000/app'), ['ann:open-sesame']);
  t.deepEqual(await lookUp('plain.example/app'), ['file:x']);
  for (const hub of ['nginx', 'index.docker.io/team/app']) t.deepEqual(await lookUp(hub), ['ann:open-sesame']);
  const hub = 'store get https://index.docker.io/v1/\n';
  t.is(read('calls'), `cloud get cloud.example\nstore get other.example:5000\n${hub}${hub}`);
});

test('pods that start together share one call, and a missing login is no failure', async (t) => {
  const { env, read } = aMachine(t, {}, { store: 'echo credentials not found in native keychain; exit 1' });
  const helpers = new CredentialHelpers(new ManualClock(), silentLogger, env);
  const found = await Promise.all([1, 2].map(() => helpers.loginsFor({ credsStore: 'store' }, 'shop.example')));
  t.deepEqual(
    found.flatMap(({ configs, failures }) => [...configs, ...failures]),
    [],
  );
  t.is(read('calls'), 'store get shop.example\n');
});

for (const [script, cause] of [
  [undefined, 'was not found'],
  [`${answer('ann')}; exit 3`, 'exited with 3'],
  ['echo open-sesame', 'printed no valid answer'],
  ['yes', 'printed more than 1 MiB'],
] as const)
  test(`a helper that ${cause} is named without the password, and the file's login is still used`, async (t) => {
    const config = { credsStore: 'store', auths: { 'shop.example': { auth: btoa('file:x') } } };
    const { lookUp, logged } = aMachine(t, config, script ? { store: script } : {});
    t.deepEqual(await lookUp('shop.example/app'), [
      'file:x',
      `the node's credential helper docker-credential-store ${cause}`,
    ]);
    t.notRegex(JSON.stringify(logged), /sesame/);
  });

test('a helper that hangs is killed with its children', async (t) => {
  const { lookUp, clock, read } = aMachine(t, { credsStore: 'store' }, { store: 'sleep 1000 & echo $! > child; wait' });
  const found = lookUp('shop.example/app');
  await waitFor(() => read('child').endsWith('\n'));
  await clock.advance(30_000);
  t.deepEqual(await found, ["the node's credential helper docker-credential-store did not finish within 30 s"]);
  await waitFor(() => !existsSync(`/proc/${read('child').trim()}/cwd`));
});

test('neither the name of a helper nor that of a registry is interpreted', async (t) => {
  for (const credsStore of ['store/../docker-credential-store', 'store; true', 'store\0', 5]) {
    const { lookUp, read } = aMachine(t, { credsStore }, { store: answer('ann') });
    t.deepEqual(await lookUp('shop.example/app'), [
      "the name of the node's credential helper for shop.example is invalid",
    ]);
    t.is(read('calls'), '');
  }
  const { lookUp, read } = aMachine(t, { credsStore: 'store' }, { store: answer('ann') });
  t.deepEqual(await lookUp('$(true).example/app'), []);
  await lookUp('--help.example/app');
  t.is(read('calls'), 'store get --help.example\n');
});

test('a configuration that is not JSON is named', async (t) => {
  const { lookUp, inside } = aMachine(t, {}, {});
  writeFileSync(inside('config.json'), '{"auths": ');
  t.deepEqual(await lookUp('nginx'), [`the node's file ${inside('config.json')} is not valid JSON`]);
});

test('a configuration that cannot be read is named, but a missing one is not', async (t) => {
  const { lookUp, inside } = aMachine(t, {}, {});
  rmSync(inside('config.json'));
  t.deepEqual(await lookUp('nginx'), []);
  mkdirSync(inside('config.json'));
  t.deepEqual(await lookUp('nginx'), [`the node's file ${inside('config.json')} cannot be read (EISDIR)`]);
});

test('a helper that the system cannot execute hides no other login', async (t) => {
  const config = { credsStore: 'store', auths: { 'shop.example': { auth: btoa('file:x') } } };
  const { lookUp, inside } = aMachine(t, config, {});
  symlinkSync('docker-credential-store', inside('docker-credential-store'));
  t.deepEqual(await lookUp('shop.example/app'), [
    'file:x',
    "the node's credential helper docker-credential-store could not be started (ELOOP)",
  ]);
});

withDocker(
  `a pod's error names a failing helper, and a pod starts once it works${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const registry = await startImageRegistry(await freePort(), ['ann:open-sesame', 'bearer']);
    t.teardown(() => registry.stop());
    const { env, install } = aMachine(t, { credsStore: 'store' }, { store: 'echo the keychain is locked; exit 1' });
    const troupe = await startTroupe(t, { runtime: 'docker', as: { env } });
    const k = troupe.kubectl;
    const podNamed = (name: string) =>
      aPod(name, { image: `${registry.host}/helped-0`, command: ['/busybox', 'sleep', '1000'] });
    await k.apply(podNamed('before'));
    const message = await until(
      () => k.ok('get pod before -o jsonpath={..waiting.message}'),
      (text) => text !== '',
    );
    t.regex(message, /\(the node's credential helper docker-credential-store exited with 1\)$/);
    await waitFor(() => troupe.log().includes('the keychain is locked'));
    install('store', answer('<token>'));
    await k.apply(podNamed('after'));
    await k.ok('wait pod/after --for=condition=Ready --timeout=50s');
  },
);
