/** For the programs of checks that have named parts. */
import { stripVTControlCharacters } from 'node:util';

/** Returns the given names, or all if there are none. An unknown name ends the process, so call this before any setup. */
export function selectParts<T extends string>(known: readonly T[], given: readonly string[]): readonly T[] {
  const unknown = given.find((name) => !known.includes(name as T));
  if (unknown === undefined) return given.length > 0 ? (given as readonly T[]) : known;
  process.stderr.write(`troupe: unknown name "${unknown}"; valid names are ${known.join(', ')}\n`);
  return process.exit(1);
}

/** Parses a number that the user gave as `name`. Any other text ends the process, as a loop over it would test nothing. */
export function parseAmount(name: string, text: string): number {
  if (Number(text) > 0 && Number.isFinite(Number(text))) return Number(text);
  process.stderr.write(`troupe: ${name} must be a positive number, not "${text}"\n`);
  return process.exit(1);
}

/** Prints the line that ava prints for a skipped test, so that the runner records the check as incomplete. */
export function reportSkip(part: string, reason: string): void {
  process.stdout.write(`  - [skip] ${part} (skipped: ${reason})\n`);
}

/** If a line reports a skip, returns the reason in its last parentheses, or else its title. */
export function parseSkip(line: string): string | undefined {
  const title = /^ {2}- \[(?:skip|todo)\] (.*)/.exec(stripVTControlCharacters(line))?.[1];
  if (!title?.endsWith(')')) return title;
  const opening = title.includes('(skipped: ') ? '(skipped: ' : '(';
  return title.slice(title.lastIndexOf(opening) + opening.length, -1);
}
