import test from 'ava';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const commandAliases = {
  nodes: 'machines',
  machine: 'machines',
  'nodes delete': 'machines remove',
  'ingress-proxy logs': 'ingress-proxy log',
  node: 'node-agent',
  'node-agent': 'node-agent',
  run: 'supervisor',
  'compose up': 'stack deploy',
  'users delete': 'user remove',
  'chaos stop': 'chaos calm',
};

const helpOf = async (command: string) => (await runTroupe([...command.split(' '), '--help'])).stdout;

test('an alias selects the command that it stands for', async (t) => {
  for (const [alias, command] of Object.entries(commandAliases))
    t.regex(await helpOf(alias), new RegExp(`^Usage: troupe ${command}[| ]`), alias);
  t.regex(await helpOf('nodes token'), /^ {2}--control-plane, --control /m);
});

test('the names that the manual does not show select no command', async (t) => {
  for (const word of ['edge', 'keeper', 'rights'])
    await t.throwsAsync(runTroupe([word, '--help']), { message: /\ntroupe: unknown command [^\n]*\n$/ }, word);
});

test('--data-dir selects a cluster, before or after a command of the built-in client', async (t) => {
  const { dataDirectory } = await startTroupe(t);
  for (const args of [
    ['--data-dir', dataDirectory, 'get', 'namespaces'],
    ['get', 'namespaces', `--data-dir=${dataDirectory}`],
  ])
    t.regex((await runTroupe(['k', ...args])).stdout, /^kube-system +Active/m);
});
