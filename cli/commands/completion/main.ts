/** `troupe completion SHELL`: a script that the shell reads once and that starts nothing of Troupe afterwards. */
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

/** The small client reads its own command line, so `troupe k` has no subcommands in the definition of `troupe`. */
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
