import { execFileSync, spawnSync } from 'node:child_process';
import test from 'ava';
import { Argument, Command } from 'commander';
import { bashScript } from '../../../cli/commands/completion/bash-script.js';
import { fishScript } from '../../../cli/commands/completion/fish-script.js';
import { allCompletionContexts } from '../../../cli/commands/completion/main.js';
import { zshScript } from '../../../cli/commands/completion/zsh-script.js';
import { createClientCommand } from '../../../cli/commands/k/main.js';

function aProgram(): Command {
  const program = new Command('troupe');
  program
    .command('up')
    .description("Starts a cluster: a user's own.")
    .option('--data <dir>', 'its folder')
    .option('--demo');
  program.command('k').alias('kubectl').argument('[args...]');
  const chaos = program.command('chaos').description('Makes faults.');
  chaos.command('kill').description('Kills.').option('--for <time>');
  program.command('completion').addArgument(new Argument('<shell>').choices(['bash', 'zsh']));
  return program;
}

const places = allCompletionContexts(
  aProgram(),
  createClientCommand(() => {}),
);

/** Returns the bash completions for the last word. */
function offered(...words: string[]): string[] {
  const line = words.map((word) => `'${word}'`).join(' ');
  const script = `${bashScript(places)}\nCOMP_WORDS=(troupe ${line}); COMP_CWORD=${words.length}; _troupe; printf '%s\\n' "\${COMPREPLY[@]}"`;
  return execFileSync('bash', ['-c', script], { encoding: 'utf8' }).split('\n').filter(Boolean);
}

test('bash completes commands, then the subcommands, flags and arguments of the typed command', (t) => {
  t.deepEqual(offered('c'), ['chaos', 'completion']);
  t.deepEqual(offered('up', ''), ['--data', '--demo']);
  t.deepEqual(offered('chaos', ''), ['kill']);
  t.deepEqual(offered('chaos', 'kill', '--f'), ['--for']);
  t.deepEqual(offered('completion', ''), ['bash', 'zsh']);
  t.deepEqual(offered('up', '--demo', '--da'), ['--data']);
});

test('the built-in client is completed under both of its names', (t) => {
  for (const name of ['k', 'kubectl']) {
    t.true(offered(name, 'de').includes('describe'));
    t.true(offered(name, 'get', '--all').includes('--all-namespaces'));
  }
});

test('after a flag that takes a value, file names are left to the shell', (t) => {
  t.deepEqual(offered('up', '--data', ''), []);
});

test('the zsh and fish scripts pass the syntax check of their shells, if installed', (t) => {
  for (const [shell, script] of [
    ['zsh', zshScript(places)],
    ['fish', fishScript(places)],
  ] as const) {
    const { error, status, stderr } = spawnSync(shell, ['-n'], { input: script, encoding: 'utf8' });
    if (!error) t.is(status, 0, stderr);
    for (const word of ['up', 'chaos', 'describe']) t.true(script.includes(word), word);
  }
});
