/** Formats a finding of `troupe extension test`, and the steps that reproduce it. */
import type { FindingType } from './findings/finding.js';
import type { StoryLine } from './findings/story.js';
import type { SeedResult } from './test-seed.js';
import { printableLine } from '../../schemas/text/printable.js';
import { plainLogLine } from '../../server/process/plain-log-line.js';

const LINES_MAX = 30;
/** A loop is recognizable after this many rounds. */
const REPEATS_MAX = 3;
const GENERATED_SUFFIX = /-[bcdfghj-np-tv-xz24-9]{5}\b/g;

const ADVICE: Readonly<Record<FindingType, string>> = {
  duplicate: "Derive the name from the owner's, so that a repeated create cannot succeed.",
  orphan: 'Return it in children, add owner to its ownerReferences, or delete it in finalize.',
  'endless-writes':
    'Each write starts another run. Write a time or a random value only when something else has changed, and record finished work in the status.',
  'stuck-finalizer': 'finalize must also succeed if its work is already done, or was never needed.',
  'missing-permission':
    'Permissions follow from reads, owns and writes. An extension can grant only what it has itself.',
  'stale-delete':
    "Pass the object's uid to client.delete, put the owner's UID into the name, or make the object a child.",
  'missed-change': 'Keep no state in variables, and list what the result depends on in owns or reads.',
  error:
    'If the extension needs other objects or valid settings, add test.objects or test.samples.\nIf the object itself is invalid, reject it in the schema, with bounds, a pattern or rules such as self == oldSelf.',
  'failed-check': 'test.check still threw after the faults had ended and at least 15 more minutes had passed.',
  'wrong-verdict': 'The rule sees only the operations, namespaces and labels that its definition selects.',
  'repeated-change': 'The API server may call mutate more than once. Skip what is already there.',
  crash: 'Await every promise, catch errors in callbacks, throw instead of exiting, and bound what you keep in memory.',
  hang: 'To wait for something, return requeueAfter. Move real I/O behind external, and add test.fake.',
  'real-io': 'Move the call behind external, and add test.fake.',
  nondeterminism:
    "Look for process.hrtime, and state in files, globalThis or a package. If the extension generates keys, add 'nondeterminism' to test.allow.",
};

export function formatFailure({ seed, finding, story }: SeedResult, isComplete: boolean): string {
  const { type, message } = finding!;
  return formatFinding({ title: `FAILED at seed ${seed}: ${type}`, message, story, advice: ADVICE[type] }, isComplete);
}

interface Told {
  readonly title: string;
  readonly message: string;
  readonly story: readonly StoryLine[];
  readonly advice: string;
}

export function formatFinding({ title, message, story, advice }: Told, isComplete: boolean): string {
  const text = message.split('\n').map((line) => `  ${plainLogLine(line)}`.trimEnd());
  const steps = formatStory(story, isComplete);
  return [title, text.join('\n'), steps && `Steps:\n${steps}`, advice].filter(Boolean).join('\n\n');
}

/** Unless `isComplete`, it leaves out logs, and the middle of a long story. */
export function formatStory(story: readonly StoryLine[], isComplete: boolean): string {
  const shown = story.filter(({ isDetail }) => isComplete || !isDetail);
  const width = Math.max(0, ...shown.map(({ actor }) => actor.length));
  const note = (text: string) => `${' '.repeat(width + 13)}(${text})`;
  const lines = withoutRepeats(shown).map((line) =>
    typeof line === 'number'
      ? note(`${line} more like these`)
      : `${(line.atMs / 1_000).toFixed(2).padStart(7)} s  ${line.actor.padEnd(width)}  ${printableLine(line.text)}`,
  );
  const omitted = lines.length - LINES_MAX;
  if (!isComplete && omitted > 1) lines.splice(LINES_MAX / 2, omitted, note(`${omitted} more lines`));
  return lines.join('\n');
}

/** Replaces lines that the extension keeps repeating with their number. */
function withoutRepeats(story: readonly StoryLine[]): (StoryLine | number)[] {
  const kept: (StoryLine | number)[] = [];
  const counts = new Map<string, number>();
  for (const line of story) {
    const [key, last] = [`${line.actor} ${line.text.replace(GENERATED_SUFFIX, '')}`, kept.at(-1)];
    if (['user', 'FAULT', 'clock'].includes(line.actor)) counts.clear();
    counts.set(key, (counts.get(key) ?? 0) + 1);
    if (counts.get(key)! <= REPEATS_MAX) kept.push(line);
    else if (typeof last === 'number') kept[kept.length - 1] = last + 1;
    else kept.push(1);
  }
  return kept;
}
