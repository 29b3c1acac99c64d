/** `troupe completion SHELL`: prints a static script, so that completing a word never starts Troupe. */
import type { Command } from 'commander';
import { programOf } from '../k/main.js';
import { bashScript } from './bash-script.js';
import { type Place, placesOf } from './command-words.js';
import { fishScript } from './fish-script.js';
import { zshScript } from './zsh-script.js';

const scripts: Readonly<Record<string, (places: readonly Place[]) => string>> = {
  bash: bashScript,
  zsh: zshScript,
  fish: fishScript,
};

export function completion(shell: string, program: Command): void {
  process.stdout.write(scripts[shell]!(allPlaces(program)));
}

/**
 * `troupe k` parses its own command line, so its subcommands are missing from the main definition and are added here.
 */
export function allPlaces(program: Command): Place[] {
  const ofClient = ['k', 'kubectl'].flatMap((name) =>
    placesOf(
      programOf(() => {}),
      name,
    ),
  );
  const others = placesOf(program).filter(({ commands }) => commands !== 'k' && commands !== 'kubectl');
  return [...others, ...ofClient];
}
