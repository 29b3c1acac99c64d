/**
 * The SnapshotStore contract. The checks are plain functions, so that ava can run them against each adapter, and
 * another test can verify that each one catches a broken store.
 */
import type { TestFn } from 'ava';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { StoreLimits } from '../../runtime/snapshots/store-limits.js';
import { COMMIT_PROMISES } from './snapshot-store-commits.js';
import { LOG_PROMISES } from './snapshot-store-log.js';
import { OWNERSHIP_PROMISES } from './snapshot-store-ownership.js';

export interface StoreStage {
  /** Opened by the process identified by `incarnation`. */
  readonly store: SnapshotStore;
  readonly incarnation: string;
  /** The server process's ID, as `newest` reports it. */
  readonly runId: string;
  /** Simulates a crash, reopens the durable data as a new incarnation, and bumps the generation. */
  reopen(): Promise<StoreStage>;
  /**
   * Like `reopen`, but without the generation bump, as clients find a restarted server. Absent for an embedded store,
   * which bumps when it opens.
   */
  reopenUnraised?(): Promise<StoreStage>;
  /** Ages everything recorded so far by `ms`. */
  readonly advance: (ms: number) => void | Promise<void>;
}

export interface StorePromise {
  /** A sentence that follows the store's name in the test title. */
  readonly title: string;
  readonly limits?: Partial<StoreLimits>;
  holds(stage: StoreStage): Promise<void>;
}

/** Opens a stage with an empty store. `end` releases its resources. */
export type OpenStage = (limits: Partial<StoreLimits>) => Promise<{ stage: StoreStage; end: () => Promise<void> }>;

export const STORE_PROMISES: readonly StorePromise[] = [...COMMIT_PROMISES, ...OWNERSHIP_PROMISES, ...LOG_PROMISES];

export async function check(promise: StorePromise, open: OpenStage): Promise<void> {
  const { stage, end } = await open(promise.limits ?? {});
  try {
    await promise.holds(stage);
  } finally {
    await end();
  }
}

/** `except` maps the titles of checks to skip to the reasons. */
export function snapshotStoreContract(
  test: TestFn,
  name: string,
  open: OpenStage,
  except: Readonly<Record<string, string>> = {},
): void {
  for (const promise of STORE_PROMISES) {
    const why = except[promise.title];
    if (why) {
      test.skip(`${name}: ${promise.title} (${why})`, () => {});
      continue;
    }
    test(`${name}: ${promise.title}`, async (t) => {
      await t.notThrowsAsync(check(promise, open));
    });
  }
}
