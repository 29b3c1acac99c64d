/** Finds the differences between two servers' answers, and groups those that the list lacks by their likely cause. */
import { isDeepStrictEqual } from 'node:util';
import { type Answer, WRITTEN_IN_BACKGROUND } from './answer.js';
import type { Json } from './api-client.js';
import { type DeliberateDifference, deliberateDifferences } from './deliberate-differences.js';
import { LAST_APPLIED, type Sequence, type Step } from './sequence.js';

interface Mismatch {
  readonly aspect: 'decision' | 'conflict' | 'warning' | 'object' | 'managedFields' | 'write';
  /** The path of a field; or the warning, conflict or owned field that only one server has. */
  readonly subject: string;
  readonly kubernetes: Json;
  readonly troupe: Json;
}

interface Answers {
  readonly kubernetes: Answer;
  readonly troupe: Answer;
}

export interface Difference extends Mismatch {
  readonly sequence: Sequence;
  readonly step: Step;
  readonly answers: Answers;
  /** The last answers before this step that showed the stored object. */
  readonly before: Answers | undefined;
}

export interface Comparison {
  /** The steps that were compared. A sequence ends where the servers decide differently. */
  steps: number;
  accepted: number;
  readonly listed: Map<DeliberateDifference, number>;
  readonly unlisted: Map<string, Difference[]>;
}

const isNested = (value: Json): boolean => typeof value === 'object' && value !== null;

function compareValues(kubernetes: Json, troupe: Json, subject = ''): Mismatch[] {
  if (isDeepStrictEqual(kubernetes, troupe)) return [];
  if (!isNested(kubernetes) || !isNested(troupe) || Array.isArray(kubernetes) !== Array.isArray(troupe))
    return [{ aspect: 'object', subject, kubernetes, troupe }];
  const names = Object.keys({ ...kubernetes, ...troupe });
  return names.flatMap((name) => compareValues(kubernetes[name], troupe[name], `${subject}.${name}`));
}

function compareSets(
  aspect: Mismatch['aspect'],
  theirs: readonly string[] = [],
  ours: readonly string[] = [],
): Mismatch[] {
  const [kubernetes, troupe] = [new Set(theirs), new Set(ours)];
  return [...new Set([...theirs, ...ours])]
    .map((subject) => ({ aspect, subject, kubernetes: kubernetes.has(subject), troupe: troupe.has(subject) }))
    .filter((mismatch) => mismatch.kubernetes !== mismatch.troupe);
}

/** A Job's labels repeat its generated name, and Kubernetes shuffles the finalizers of a Namespace that it deletes. */
function withoutRandomParts(object: Json): Json {
  const { name, generateName, finalizers, deletionTimestamp } = object?.metadata ?? {};
  if (object?.kind === 'Namespace' && deletionTimestamp)
    return { ...object, metadata: { ...object.metadata, finalizers: finalizers?.toSorted() } };
  if (name !== 'GENERATED') return object;
  const isGenerated = (key: string, value: Json) => key.endsWith('job-name') && value.startsWith(generateName);
  return JSON.parse(JSON.stringify(object), (key, value) => (isGenerated(key, value) ? name : value));
}

function compareAnswers(kubernetes: Answer, troupe: Answer): Mismatch[] {
  if (kubernetes.status !== troupe.status || troupe.status >= 500) {
    const subject = [kubernetes.message, troupe.message].filter(Boolean).join(' | ');
    return [{ aspect: 'decision', subject, kubernetes: kubernetes.status, troupe: troupe.status }];
  }
  const objects = compareValues(withoutRandomParts(kubernetes.object), withoutRandomParts(troupe.object));
  const owners = compareSets('managedFields', kubernetes.managedFields, troupe.managedFields);
  const isWriteDifferent = objects.length + owners.length === 0 && kubernetes.isWritten !== troupe.isWritten;
  const write = { aspect: 'write', subject: '', kubernetes: kubernetes.isWritten, troupe: troupe.isWritten } as const;
  return [
    ...compareSets('conflict', kubernetes.conflicts, troupe.conflicts),
    ...compareSets('warning', kubernetes.warnings, troupe.warnings),
    ...objects,
    ...owners,
    ...(isWriteDifferent ? [write] : []),
  ];
}

/** Leaves out names, values and the path of a pod template, so that one fault has one cause in all kinds. */
function causeOf({ aspect, subject, kubernetes, troupe, sequence, step }: Difference): string {
  const general = subject
    .replaceAll(/\S+ "[^"]*" is (invalid|forbidden): \[?|(spec\.jobTemplate\.)?(spec\.)?template\./g, '')
    .replace(/^\S+ (Update|Apply) \S+/, '$1')
    .replaceAll(/k:\{[^}]*\}|"[^"]*"|\d+/g, '_')
    .replaceAll('\n', ' ')
    .slice(0, 90);
  const show = (value: Json) => (aspect === 'object' && value ? typeof value : JSON.stringify(value));
  const where = aspect === 'write' ? `${sequence.kind}, ${step.name}` : general;
  return `${aspect}: ${where} (Kubernetes ${show(kubernetes)}, Troupe ${show(troupe)})`;
}

/** Records a step's listed differences and the first other one. Returns whether the servers' objects may now differ. */
function compareStep({ listed, unlisted }: Comparison, context: Omit<Difference, keyof Mismatch>): boolean {
  const { kubernetes, troupe } = context.answers;
  const differences = compareAnswers(kubernetes, troupe).map((mismatch) => ({ ...mismatch, ...context }));
  const entries = differences.map((difference) => deliberateDifferences.find(({ matches }) => matches(difference)));
  for (const entry of new Set(entries)) if (entry) listed.set(entry, (listed.get(entry) ?? 0) + 1);
  const first = differences.find((_, i) => !entries[i]);
  if (first) unlisted.set(causeOf(first), [...(unlisted.get(causeOf(first)) ?? []), first]);
  if (kubernetes.status >= 300 || troupe.status >= 300) return Math.min(kubernetes.status, troupe.status) < 300;
  // Neither server tracks the updates of an object without managers.
  if (Boolean(kubernetes.managedFields?.length) !== Boolean(troupe.managedFields?.length)) return true;
  return (first !== undefined && first.aspect !== 'warning') || entries.some((entry) => entry?.endsSequence);
}

function compareSequence(comparison: Comparison, sequence: Sequence, theirs: Answer[], ours: Answer[]): void {
  let before: Answers | undefined;
  for (const [i, step] of sequence.steps.entries()) {
    // Whether such a write is valid depends on what the server's controller has written so far.
    if (step.subresource === 'status' && WRITTEN_IN_BACKGROUND.includes(sequence.kind)) continue;
    const answers = { kubernetes: theirs[i]!, troupe: ours[i]! };
    comparison.steps++;
    if (answers.kubernetes.status < 300) comparison.accepted++;
    const hasDiverged = compareStep(comparison, { sequence, step, answers, before });
    if (step.query?.includes('dryRun')) continue;
    if (hasDiverged) return; // All later differences could follow from this one.
    if (answers.kubernetes.object?.kind === sequence.kind) before = answers;
  }
}

export function compare(
  sequences: readonly Sequence[],
  kubernetes: ReadonlyMap<Sequence, Answer[]>,
  troupe: ReadonlyMap<Sequence, Answer[]>,
): Comparison {
  const comparison: Comparison = { steps: 0, accepted: 0, listed: new Map(), unlisted: new Map() };
  for (const sequence of sequences)
    compareSequence(comparison, sequence, kubernetes.get(sequence)!, troupe.get(sequence)!);
  return comparison;
}

const shorten = (value: Json): string =>
  JSON.stringify(value, (name, inner) => (name === LAST_APPLIED ? '…' : inner))?.slice(0, 400) ?? 'nothing';

/** Describes each cause with the example that needs the fewest steps. */
export function describeUnlisted({ unlisted }: Comparison): string[] {
  const position = ({ sequence, step }: Difference) => sequence.steps.indexOf(step);
  return [...unlisted.keys()].sort().map((cause) => {
    const all = unlisted.get(cause)!;
    const example = all.reduce((best, other) => (position(other) < position(best) ? other : best));
    const { aspect, subject, sequence, step, kubernetes, troupe } = example;
    return [
      `${all.length} x ${cause}`,
      `  --only '${sequence.title}', step ${position(example)}: ${step.name} ${step.query ?? ''} ${shorten(step.body ?? step.edits)}`,
      `  ${subject.slice(0, 400)}${aspect === 'object' ? `: Kubernetes ${shorten(kubernetes)}, Troupe ${shorten(troupe)}` : ''}`,
    ].join('\n');
  });
}
