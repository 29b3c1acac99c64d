/**
 * Opens images of a data directory with the real store, and reports what is wrong with each. It runs as a separate
 * process, because a damaged file can crash it: `image-check.js ACKNOWLEDGEMENTS_FILE`.
 */
import { readFileSync } from 'node:fs';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { LmdbStore } from '../../../runtime/snapshots/lmdb-store.js';
import { StoreUnusableError } from '../../../runtime/snapshots/snapshot-store.js';
import { ManualClock } from '../stage/manual-clock.js';
import { bodyFor } from './body.js';
import { Expectation, type ExpectedType, findMismatch } from './expectation.js';
import { LIMITS, SLOTS } from './recorded-process.js';
import { contentOf } from './store-content.js';
import type { RecordedAcknowledgement } from './acknowledgements.js';

export interface ImageToCheck {
  readonly directory: string;
  /** The position of the power cut in the recording, and the index of the process that was running then. */
  readonly cut: number;
  readonly life: number;
}

export interface CheckedImage {
  /** One line that begins with `lost:`, `wrong:`, `refused:` or `failed:`. */
  readonly problem: string | undefined;
}

const INCARNATION = 'after-the-cut';

async function problemOf(
  { directory, cut, life }: ImageToCheck,
  told: readonly RecordedAcknowledgement[],
): Promise<string | undefined> {
  const store = await LmdbStore.open({
    directory,
    incarnation: INCARNATION,
    clock: new ManualClock(),
    turn: new SystemTurn(),
    // The images may be on a small RAM disk.
    limits: { ...LIMITS, freeDiskForCreatesMin: 0, freeDiskForUpdatesMin: 0, freeDiskForStartMin: 0 },
  });
  try {
    const expectation = new Expectation(told, cut, life);
    for (const type of expectation.types()) {
      const expected = expectation.type(type);
      const content = await contentOf(store, type);
      const problem =
        findMismatch(type, content, expected) ??
        (await whyOtherAsks(store, type, expected)) ??
        (await whyNoCommit(store, type, content.newest, expected));
      if (problem) return problem;
    }
    return await whyOtherValues(store, expectation);
  } finally {
    await store.close();
  }
}

async function whyOtherAsks(store: LmdbStore, type: string, { asks }: ExpectedType): Promise<string | undefined> {
  const found = new Map((await store.asks(type, SLOTS)).map((ask) => [ask.askId, ask]));
  const missing = asks.find(({ askId, revision, key, slot }) => {
    const ask = found.get(askId);
    return ask?.revision !== revision || ask.key !== key || ask.slot !== slot;
  });
  return missing && `lost: the record of ask ${missing.askId} of ${type}`;
}

/** The store must remain usable: claims get new epochs, and a commit gets the next revision. */
async function whyNoCommit(
  store: LmdbStore,
  type: string,
  newest: number,
  { epochs }: ExpectedType,
): Promise<string | undefined> {
  const claims = await store.claim(type, SLOTS, INCARNATION);
  for (const [slot, { epoch }] of claims)
    if (epoch <= (epochs.get(slot) ?? 0)) return `wrong: epoch ${epoch} of ${type}#${slot} was granted before`;
  const token = claims.get(0);
  if (!token) return `wrong: ${type}#0 can't be claimed`;
  const [outcome] = await store.commit(type, [
    { slot: 0, token, key: 'after', expected: 0, write: { kind: 'put', bytes: bodyFor('after', 1, 9_000) } },
  ]);
  const next = Math.max(newest, 1) + 1; // A type that has no marker gets one first.
  if (outcome?.kind === 'committed' && outcome.revision === next) return undefined;
  return `wrong: the next commit of ${type} was answered ${JSON.stringify(outcome)}, and ${next} would be next`;
}

async function whyOtherValues(store: LmdbStore, expectation: Expectation): Promise<string | undefined> {
  for (const { what, type, name, values } of expectation.values()) {
    if (values.length === 0) continue;
    const bytes = what === 'record' ? await store.getRecord(name) : undefined;
    const value = what === 'guard' ? await store.guard(type, name) : bytes ? Buffer.from(bytes).toString() : null;
    if (!values.includes(value))
      return `lost: ${what} ${type} ${name} is ${value}, and should be ${values.join(' or ')}`;
  }
  return undefined;
}

async function check(image: ImageToCheck, told: readonly RecordedAcknowledgement[]): Promise<CheckedImage> {
  try {
    return { problem: await problemOf(image, told) };
  } catch (error) {
    const { message } = error as Error;
    return { problem: `${error instanceof StoreUnusableError ? 'refused' : 'failed'}: ${message}` };
  }
}

if (process.argv[1] === import.meta.filename) {
  const told = JSON.parse(readFileSync(process.argv[2] as string, 'utf8')) as RecordedAcknowledgement[];
  process.on('message', (image: ImageToCheck) => {
    void check(image, told).then((checked) => process.send?.(checked));
  });
}
