import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { cliPageFile } from '../manual/cli-page/cli-page.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

/** Another test keeps the reference equal to the commands' definitions. */
const commands = readFileSync(cliPageFile, 'utf8')
  .split('\n## troupe ')
  .filter((help) => help.includes('--output <format>'))
  .map((help) => ({ name: help.slice(0, help.indexOf('\n')), help }));

/** These need a cluster from `troupe init`, a federation, a node with a real network, or an operator. */
const UNAVAILABLE = /^(settings|upgrade|shards|store|federation|ingress-proxy|network show|chaos operator)/;

test('every command with -o json prints JSON, and escapes none of its own line feeds without it', async (t) => {
  const { kubeconfig, dataDirectory } = await startTroupe(t);
  const compose = path.join(dataDirectory, 'compose.yaml');
  writeFileSync(compose, 'services: { web: { image: nginx } }');
  await runTroupe(['stack', 'deploy', 'shop', '-f', compose, '--kubeconfig', kubeconfig]);
  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  await rawApi(kubeconfig)('POST', '/api/v1/namespaces/default/pods', JSON.stringify(pod));
  const plan = path.join(dataDirectory, 'plan.yaml');
  writeFileSync(plan, 'steps: [{ do: kill actor pods/default/web }]');
  const manifest = path.join(dataDirectory, 'settings.yaml');
  writeFileSync(manifest, 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }');
  const operands: Readonly<Record<string, readonly string[]>> = {
    'k get': ['pods'],
    'stack ps': ['shop'],
    'stack convert': ['shop', '-f', compose],
    'explain-placement': ['web'],
    'network trace': ['web', 'kubernetes'],
    'chaos run': ['--plan', plan],
    'chaos rehearse drain': ['-l', 'kubernetes.io/hostname'],
    'chaos rehearse lose': ['-l', 'kubernetes.io/hostname'],
    'chaos rehearse apply': ['-f', manifest],
    'chaos rehearse delete': ['pod/web'],
  };
  t.true(commands.length > 30);
  for (const { name, help } of commands.filter((command) => !UNAVAILABLE.test(command.name))) {
    const cluster = help.includes('--data ')
      ? ['--data', dataDirectory]
      : help.includes('--kubeconfig')
        ? ['--kubeconfig', kubeconfig]
        : [];
    // Some commands report their findings in the exit code.
    const run = (...flags: string[]) =>
      runTroupe([...name.split(' '), ...(operands[name] ?? []), ...cluster, ...flags]).catch(
        (failure: { stdout: string; stderr: string }) => failure,
      );
    const { stdout, stderr } = await run('-o', 'json');
    for (const text of name === 'logs' ? stdout.trimEnd().split('\n') : [stdout])
      t.notThrows(() => JSON.parse(text), `${name}: ${stderr}`);
    const plain = await run();
    t.notRegex(plain.stdout + plain.stderr, /\\x0a/, name);
  }
});
