/** `troupe completion SHELL`: prints a static script, so that completing a word never starts Troupe. */
import type { Command } from 'commander';
import { createClientCommand } from '../k/main.js';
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

export function printCompletion(shell: string, program: Command): void {
  stdout.write(scripts[shell]!(allCompletionContexts(program)));
}

/**
 * `troupe k` parses its own command line, so its subcommands are missing from the main definition and are added here.
 */
export function allCompletionContexts(program: Command): CompletionContext[] {
  const clientContexts = ['k', 'kubectl'].flatMap((name) =>
    completionContextsOf(
      createClientCommand(() => {}),
      name,
    ),
  );
  const others = completionContextsOf(program).filter(({ commands }) => commands !== 'k' && commands !== 'kubectl');
  return [...others, ...clientContexts];
}
