import test from 'ava';
import type { Command } from 'commander';
import { createProgram } from '../../../../cli/create-program.js';
import { warnAboutRepeatedFlags } from '../../../../cli/flags/repeated-flags.js';
import { isListFlag } from '../../../../server/flags/list-flag.js';

const allCommands = (command: Command): Command[] => [command, ...command.commands.flatMap(allCommands)];

async function warningsOf(line: string): Promise<string[]> {
  const words = line.split(' ');
  const program = await createProgram(words[0]!);
  for (const command of allCommands(program).slice(1)) command.exitOverride().action(() => {});
  const warnings: string[] = [];
  await warnAboutRepeatedFlags(program, (warning) => warnings.push(warning)).parseAsync(words, { from: 'user' });
  return warnings;
}

test('a repeated flag with another value gives one warning that names the value in effect', async (t) => {
  const inEffect = {
    'up --nodes 2 --nodes 3 --nodes 4': '--nodes 4',
    'up --api :1 --api :2': '--api :2',
    'up --data-dir a --data b': '--data b',
    'up --detach --no-detach': '--no-detach',
    'up --audit-policy a --audit-policy-file b': '--audit-policy b',
    'up --edge-trusted-proxies 10.0.0.0/8 --edge-trusted-proxies none': '--edge-trusted-proxies none',
    'up --store redis://a --store redis://:secret@b': "--store 'redis://***@b'",
    'settings set --dns node --dns external': '--dns external',
    'permissions --out o --hosts 3 --hosts 5': '--hosts 5',
  };
  for (const [line, flag] of Object.entries(inEffect)) {
    const warnings = await warningsOf(line);
    t.true(warnings.length === 1 && warnings[0]!.endsWith(`; ${flag} applies.`), `${line}: ${warnings.join()}`);
  }
});

test('the same value again, a list and a repeatable flag give no warning', async (t) => {
  for (const line of [
    'up --nodes 2 --nodes 2 --rebalance --rebalance',
    'up --dns-upstream a --dns-upstream a,b',
    'up --service-account-issuer a --service-account-issuer b',
    'init --node-labels a=1 --node-labels b=2',
    'stack up -f a.yaml -f b.yaml',
  ])
    t.deepEqual(await warningsOf(line), [], line);
});

/** Two items for the lists that check theirs. */
const ITEMS: Readonly<Record<string, readonly [string, string]>> = {
  '--control-plane-endpoints': ['a:1', 'b:2'],
  '--disable-crd-bundles': ['helm', 'backup'],
  '--edge-proxy-protocol': ['10.0.0.0/8', '11.0.0.0/8'],
  '--edge-trusted-proxies': ['10.0.0.0/8', '11.0.0.0/8'],
  '--node-labels': ['a=1', 'b=2'],
  '--node-taints': ['a:NoSchedule', 'b:NoSchedule'],
};

test('in every command, two occurrences of a list flag mean the same as one with both items', async (t) => {
  for (const command of allCommands(await createProgram('--help')))
    for (const { long, parseArg } of command.options.filter(isListFlag)) {
      const [first, second] = ITEMS[long!] ?? ['a', 'b'];
      const parse = (text: string, before?: unknown): unknown => (parseArg ? parseArg(text, before) : text);
      t.deepEqual(parse(second, parse(first)), parse(`${first},${second}`), `${command.name()} ${long}`);
    }
});
