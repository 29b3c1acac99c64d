import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { Command } from 'commander';
import { addFleet } from '../../../cli/commands/fleet-commands.js';
import { addRoles, addUp } from '../../../cli/commands/process-commands.js';
import { expandConfigFile } from '../../../cli/config-file.js';

const directory = mkdtempSync(path.join(tmpdir(), 'troupe-config-'));
const file = path.join(directory, 'troupe.yaml');
test.after.always(() => rmSync(directory, { recursive: true }));

/** Returns the options that the command's action would receive. */
function parse(content: string | Buffer, name = 'up', ...args: string[]) {
  writeFileSync(file, content);
  const program = new Command().exitOverride();
  for (const add of [addUp, addRoles, addFleet]) add(program);
  const command = program.commands.find((one) => one.name() === (name || 'up'))!.action(() => {});
  program.parse(expandConfigFile(program, [name, '--config', file, ...args].filter(Boolean)), { from: 'user' });
  return command.opts();
}

test('the alias of a flag is a key too, and either name on the command line overrides it', (t) => {
  const content = 'data-dir: /a\nnode-name: m1\nnode-ip: 10.0.0.1';
  t.like(parse(content, 'init'), { data: '/a', name: 'm1', address: '10.0.0.1' });
  t.is(parse('data-dir: /a', 'up', '--data', '/b')['data'], '/b');
  t.is(parse('data: /a', 'up', '--data-dir=/b')['data'], '/b');
  t.throws(() => parse('data: /a\ndata-dir: /b'), { message: /already set on line 1/ });
});

test('values, switches and lists are parsed as their flags are', (t) => {
  const content = `nodes: 3
network: off
rebalance: true
demo: false
no-seccomp-default: true
dns-upstream: [10.0.0.1, 10.0.0.2]
service-account-issuer: [https://a, https://b]`;
  const expected = {
    nodes: 3,
    network: 'off',
    rebalance: true,
    demo: false,
    seccompDefault: false,
    dnsUpstream: '10.0.0.1,10.0.0.2',
    serviceAccountIssuer: ['https://a', 'https://b'],
  };
  t.like(parse(content), expected);
  t.like(parse(content, ''), expected);
  t.like(parse(Buffer.from(`\ufeff${content.replaceAll('\n', '\r\n')}`, 'utf16le')), expected);
  t.is(parse('---\n# Nothing yet.\n')['data'], './.troupe');
});

test('a flag replaces the value or list in the file', (t) => {
  const content = 'nodes: 3\ndetach: true\nservice-account-issuer: [https://a]';
  const options = parse(content, 'up', '--nodes', '5', '--no-detach', '--service-account-issuer=https://c');
  t.like(options, { nodes: 5, detach: false });
  t.deepEqual(options['serviceAccountIssuer'], ['https://c']);
});

test('the file supplies required flags', (t) => {
  for (const name of ['host', 'gateway']) t.is(parse('bus: nats://a\nstore: redis://a', name)['store'], 'redis://a');
  t.is(parse('bus: nats://a', 'node')['bus'], 'nats://a');
});

test('`init` and `join` collect settings from the file, under any alias', (t) => {
  t.deepEqual(parse('name: m1\ntls-san: [a, b]', 'init')['settings'], { '--apiserver-cert-extra-sans': ['a,b'] });
  t.deepEqual(parse('node-labels: a=b', 'join', 'TOKEN', '--node-label', 'c=d')['settings'], {
    '--node-labels': ['c=d'],
  });
  t.throws(() => parse('bus: nats://a', 'init'), { message: /line 1: "bus": does not apply here: a fleet runs/ });
});

test('an invalid entry is rejected in one line, with the file and the line number', (t) => {
  const problems = {
    'runtme: docker': 'unknown key; did you mean "runtime"?',
    '--runtime: docker': 'did you mean "runtime"?',
    'constructor: x': 'lists the flags',
    'nodes: 4': 'already set on line 1',
    'network: maybe': 'invalid value "maybe". Allowed choices are on, off.',
    'demo: yes': 'must be true or false',
    'data: [a, b]': 'takes one value, not a list',
    'data:': 'has no value',
    'data: {a: b}': 'must be text',
    'dns-upstream: []': 'the list is empty',
    'config: other.yaml': 'cannot include another',
    'data: "a': 'invalid YAML',
    '---\ndemo: true': 'only one document',
  };
  for (const [entry, problem] of Object.entries(problems)) {
    const { message } = t.throws(() => parse(`nodes: 3\n${entry}`));
    t.true(message.startsWith(`${file}, line 2: `) && message.includes(problem) && !message.includes('\n'), message);
  }
});

test('an oversized file, a file that is not a mapping and a second --config are rejected', (t) => {
  t.throws(() => parse('#'.repeat(70_000)), { message: /larger than 64 KiB/ });
  t.throws(() => parse('- nodes'), { message: /line 1: expected flag names/ });
  t.throws(() => parse('', 'up', '--config=other.yaml'), { message: /given twice/ });
});
