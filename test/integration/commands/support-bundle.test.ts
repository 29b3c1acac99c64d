/** `troupe support-bundle` against a real cluster with planted secrets, and on a machine where little works. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { aConfigMap, aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { newDataDirectory, type ProcessOwner, runTroupe } from '../../harness/cluster/troupe-process.js';

/** No pattern recognizes these, so only their place can keep them out. */
const canary = (place: string): string => `canary7${place}`;

function temporaryDirectory(t: ExecutionContext): string {
  const directory = newDataDirectory();
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Returns the bundle's files by name, as the system's tar extracts them. */
async function collect(t: ExecutionContext, flags: readonly string[], owner?: ProcessOwner) {
  const directory = temporaryDirectory(t);
  const file = path.join(directory, 'bundle.tar.gz');
  await runTroupe(['support-bundle', file, ...flags], owner);
  t.is(statSync(file).mode & 0o777, 0o600);
  execFileSync('tar', ['-xzf', file, '-C', directory]);
  const root = path.join(directory, 'support-bundle');
  const entries = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = entries.map(({ parentPath, name }) => path.join(parentPath, name));
  return Object.fromEntries(paths.map((name) => [path.relative(root, name), readFileSync(name, 'utf8')]));
}

/** Searches for the text, and for its base64 at each of the three alignments. */
function findLeaks(files: Record<string, string>, secret: string): string[] {
  const encoded = [0, 1, 2].map((shift) => btoa('x'.repeat(shift) + secret).slice(shift && 4, -4));
  return Object.entries(files).flatMap(([name, text]) =>
    text
      .split('\n')
      .filter((line) => [secret, ...encoded].some((form) => line.includes(form)))
      .map((line) => `${name}: ${line}`),
  );
}

const image = TEST_IMAGE;
const planted: readonly object[] = [
  { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { key: canary('secret') } },
  aConfigMap('settings', { key: canary('configmap') }),
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', annotations: { note: canary('annotation') } },
    spec: { ports: [{ port: 80 }] },
  },
  aDeployment('web', {
    replicas: 1,
    image,
    command: ['sh', '-c', `echo ${canary('log')}; sleep 1000`, canary('argument')],
    container: {
      env: [{ name: 'PLAIN', value: canary('env') }],
      readinessProbe: { exec: { command: ['sh', '-c', `echo ${canary('probe')}; exit 1`] }, periodSeconds: 1 },
    },
  }),
  aPod('crash', {
    image,
    command: ['sh', '-c', 'echo canary$((3+4))output | tee /dev/termination-log; exit 1'],
    pod: { restartPolicy: 'Never' },
  }),
  // The engine's error quotes the command.
  aPod('typo', { image, command: [canary('command')] }),
  {
    apiVersion: 'helm.troupe.dev/v1',
    kind: 'HelmChart',
    metadata: { name: 'shop' },
    spec: {
      chart: 'shop',
      repo: `https://127.0.0.1:9/${canary('url')}`,
      serviceAccountName: 'default',
      suspend: true,
      valuesContent: `key: ${canary('values')}`,
      values: { nested: { key: canary('structured') } },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'quote' },
    involvedObject: { kind: 'Service', namespace: 'default', name: 'web' },
    reason: 'Quoted',
    message: `rejected ${canary('secret')}, ${btoa(canary('secret'))}, ${canary('env')} and ${canary('values')}`,
  },
];

onIsolatedMachine('a bundle has the rules, logs, findings and problems, and no planted secret', async (t, machine) => {
  const troupe = await machine.start();
  const { kubectl: k, dataDirectory } = troupe;
  await k.apply(...planted);
  const events = () => k.ok('get events');
  await until(events, (text) => text.includes(canary('probe')) && text.includes(canary('command')));
  await until(
    () => k.ok('get pod crash -o json'),
    (text) => text.includes(canary('output')),
  );
  const token = (await k.ok('create token default')).trim();
  const lines = [
    `quoting ${canary('secret')} and ${canary('structured')}`,
    `sent ${token} to redis://:${canary('password')}@127.0.0.1:9 with --bus-password ${canary('option')}`,
  ];
  appendFileSync(path.join(dataDirectory, 'troupe.log'), `${lines.join('\n')}\n`);
  const runFile = path.join(dataDirectory, 'run.json');
  const flag = `"flags":{"--store":"redis://troupe:${canary('flag')}@127.0.0.1:9",`;
  writeFileSync(runFile, readFileSync(runFile, 'utf8').replace('"flags":{', flag));
  const files = await collect(t, ['--data', dataDirectory, '--timeout', String(deadlineFor() / 1_000)], troupe.owner);

  const [, key] = /client-key-data"?: "?([\w+/=]+)/.exec(readFileSync(troupe.kubeconfig, 'utf8'))!;
  for (const secret of ['canary7', token.split('.')[2]!, key!.slice(60, 100), atob(key!).split('\n')[2]!])
    t.deepEqual(findLeaks(files, secret), []);
  t.regex(files['logs/troupe.log']!, /^quoting \[redacted] and \[redacted]$/m);
  t.regex(files['network/nftables.txt']!, /^table inet troupe-/m);
  t.regex(files['network/routes.txt']!, /^10\.96\.0\.0\/12 dev lo/m);
  t.regex(files['versions/engine.json']!, /"ServerVersion"/);
  t.regex(files['configuration/run.json']!, /"--store": "redis:\/\/\[redacted]@127/);
  t.regex(files['doctor.json']!, /a test pod reached another pod/);
  t.regex(files['problems.json']!, /"name": "typo"/);
  t.regex(files['cluster/pods.jsonl']!, /"env":\[\{"name":"PLAIN"\}]/);
  t.regex(files['cluster/helmcharts.jsonl']!, /"chart":"shop"/);
  t.notRegex(files['not-collected.txt']!, /^(cluster|redaction|doctor|problems)/m);
});

test('without a cluster, and with programs that hang or flood, a bundle is written and lists its gaps', async (t) => {
  const [data, bin] = [temporaryDirectory(t), temporaryDirectory(t)];
  writeFileSync(path.join(bin, 'ufw'), '#!/bin/sh\nexec sleep 1000\n', { mode: 0o755 });
  writeFileSync(path.join(bin, 'firewall-cmd'), '#!/bin/sh\nexec yes zone\n', { mode: 0o755 });
  const engine = createServer((socket) => socket.resume()).listen(path.join(bin, 'engine.sock'));
  t.teardown(() => engine.close());
  await once(engine, 'listening');
  mkdirSync(path.join(data, 'node'));
  writeFileSync(path.join(data, 'node', 'node.log'), `${'old line\n'.repeat(200_000)}last line\n`);
  writeFileSync(path.join(data, 'audit.log'), canary('audit'));
  writeFileSync(path.join(data, 'run.json'), `{"flags": ${canary('damaged')}`);
  symlinkSync(path.join(data, 'audit.log'), path.join(data, 'up.log'));
  execFileSync('mkfifo', [path.join(data, 'troupe.log')]);
  const env = { PATH: `${bin}:${process.env['PATH']}`, DOCKER_HOST: `unix://${bin}/engine.sock` };
  const files = await collect(t, ['--data', data, '--timeout', String(deadlineFor(15_000) / 1_000)], { env });

  const gaps = files['not-collected.txt']!;
  t.regex(gaps, /^network\/ufw\.txt: no result within \d+ s$/m);
  t.regex(gaps, /^versions\/engine\.json: no result within \d+ s$/m);
  t.regex(gaps, /^network\/firewalld\.txt: the end was left out/m);
  t.regex(gaps, /^logs\/node\/node\.log: only the last 1 MiB/m);
  t.regex(gaps, /^logs\/troupe\.log: it is not a regular file$/m);
  t.regex(gaps, /^configuration\/run\.json: it is not valid JSON$/m);
  t.regex(gaps, /^cluster\/version\.json: kubeconfig .* not found/m);
  t.regex(gaps, /^doctor\.json: /m);
  t.true(files['logs/node/node.log']!.endsWith('old line\nlast line\n'));
  t.deepEqual(findLeaks(files, 'canary7'), []);
});

test('an existing file is not overwritten', async (t) => {
  const file = path.join(temporaryDirectory(t), 'notes');
  writeFileSync(file, 'mine');
  await t.throwsAsync(runTroupe(['support-bundle', file]), {
    message: /troupe: failed to create .*: it already exists/,
  });
  t.is(readFileSync(file, 'utf8'), 'mine');
});
