import test from 'ava';
import { Command } from 'commander';
import { addFleet } from '../../../../cli/commands/fleet-commands.js';
import { addLabels, addTaints } from '../../../../server/flags/node-registration-flags.js';
import {
  excludedFlags,
  flagAliases,
  processCommands,
  settingCatalog,
} from '../../../../fleet/settings/setting-flags.js';

function optionsOf(name: string, ...words: string[]) {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  addFleet(program);
  const command = program.commands.find((one) => one.name() === name)!;
  command.parseOptions(words);
  return command.opts();
}

test('every flag of `up` is a setting of some process of a fleet, or is excluded with a reason', (t) => {
  const flags = processCommands().up.options.map(({ long = '' }) => flagAliases[long] ?? long);
  t.deepEqual(
    flags.filter((flag) => !settingCatalog().has(flag) && !(flag in excludedFlags)),
    [],
    'add each to `host`, `gateway` or `node`, or to excludedFlags',
  );
});

test('no exclusion or alias refers to a removed flag', (t) => {
  const flags = Object.values(processCommands()).flatMap(({ options }) => options.map(({ long }) => long));
  t.deepEqual(
    [...Object.keys(excludedFlags), ...Object.values(flagAliases)].filter((flag) => !flags.includes(flag)),
    [],
  );
});

test('`init` and `join` take every setting', (t) => {
  const program = new Command();
  addFleet(program);
  for (const name of ['init', 'join']) {
    const flags = program.commands.find((one) => one.name() === name)!.options.map(({ long }) => long);
    t.deepEqual(
      [...settingCatalog().keys()].filter((flag) => !flags.includes(flag)),
      [],
    );
  }
});

test('settings are collected as typed, with repetitions, switches and aliases', (t) => {
  const words = ['--tls-san', 'a', '--apiserver-cert-extra-sans=b', '--no-seccomp-default', '--rebalance'];
  t.deepEqual(optionsOf('init', ...words)['settings'], {
    '--apiserver-cert-extra-sans': ['a', 'b'],
    '--no-seccomp-default': [],
    '--rebalance': [],
  });
  t.is(optionsOf('init', '--name', 'm1')['settings'], undefined);
});

test('an inapplicable flag is rejected with the reason, and an invalid value as in `up`', (t) => {
  t.throws(() => optionsOf('init', '--store', 'redis://x'), { message: /runs its own NATS and Redis/ });
  t.throws(() => optionsOf('join', '--api', ':7443'), { message: /chosen by `troupe init`/ });
  t.throws(() => optionsOf('join', '--edge-ports', '80'), { message: /--edge-ports.*invalid/ });
});

test("labels and taints have the kubelet's syntax", (t) => {
  t.deepEqual(addLabels('a=1, example.com/b=', { c: '2' }), { a: '1', 'example.com/b': '', c: '2' });
  t.deepEqual(addTaints('a=1:NoSchedule,a:NoExecute'), [
    { key: 'a', value: '1', effect: 'NoSchedule' },
    { key: 'a', effect: 'NoExecute' },
  ]);
  for (const list of ['', 'a', '=1', 'a=b=c', 'a b=1']) t.throws(() => addLabels(list));
  for (const list of ['a=1', 'a:Never', ':NoSchedule', 'a=1:NoSchedule,a=2:NoSchedule'])
    t.throws(() => addTaints(list));
});

test('a repeated setting keeps its last value, unless its values add up', (t) => {
  const words = ['--log-retention=5d', '--log-retention=6d', '--tls-san=a', '--tls-san=b'];
  t.deepEqual(optionsOf('init', ...words, '--node-labels=a=1', '--node-labels=b=2')['settings'], {
    '--log-retention': ['6d'],
    '--apiserver-cert-extra-sans': ['a', 'b'],
    '--node-labels': ['a=1', 'b=2'],
  });
});
