/** The messages between a test's supervisor and the thread that simulates. */
import type { StoryLine } from './findings/story.js';
import type { SeedResult } from './test-seed.js';

export interface WorkerData {
  /** Shared memory. The number changes with each step of the simulation. */
  readonly heartbeat: Int32Array;
}

/** The thread answers each request with `result`, `crashed` or `failed`. */
export interface SeedRequest {
  readonly file: string;
  readonly seed: number;
  /** Whether to run the seed twice even if it passes. */
  readonly repeats: boolean;
  readonly shrinkRunsMax: number;
}

export type WorkerMessage =
  | { readonly type: 'run' }
  | { readonly type: 'activity'; readonly text: string }
  | { readonly type: 'line'; readonly line: StoryLine }
  | { readonly type: 'shrinking'; readonly best: SeedResult }
  | { readonly type: 'crashed'; readonly cause: string }
  | { readonly type: 'result'; readonly result: SeedResult; readonly usedMb: number }
  | {
      readonly type: 'failed';
      readonly isSetup: boolean;
      readonly message: string;
      readonly stack: string | undefined;
    };
