/** `troupe completion SHELL`: prints a static script, so that completing a word never starts Troupe. */
import type { Command } from 'commander';
import { bashScript } from './bash-script.js';
import { type CompletionContext, completionContextsOf } from './command-words.js';
import { fishScript } from './fish-script.js';
import { zshScript } from './zsh-script.js';
import { stdout } from '../../../server/process/terminal.js';

const scripts: Readonly<Record<string, (contexts: readonly CompletionContext[]) => string>> = {
  bash: bashScript,
  zsh: zshScript,
  fish: fishScript,
};

export function printCompletion(shell: string, program: Command, client: Command): void {
  stdout.write(scripts[shell]!(allCompletionContexts(program, client)));
}

/** `troupe k` parses its own command line, so its subcommands are missing from `program`, and come from `client`. */
export function allCompletionContexts(program: Command, client: Command): CompletionContext[] {
  const clientContexts = ['k', 'kubectl'].flatMap((name) => completionContextsOf(client, name));
  const others = completionContextsOf(program).filter(({ commands }) => commands !== 'k' && commands !== 'kubectl');
  return [...others, ...clientContexts];
}
