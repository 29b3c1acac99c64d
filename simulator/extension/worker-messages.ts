/** The messages between a test's supervisor and the thread that simulates. */
import type { StoryLine } from './findings/story.js';
import type { SeedResult } from './test-seed.js';

export interface WorkerOrder {
  readonly file: string;
  readonly first: number;
  readonly count: number;
  readonly shrinkRunsMax: number;
  /** Shared memory. The number changes with each step of the simulation. */
  readonly heartbeat: Int32Array;
}

export type WorkerMessage =
  | { readonly type: 'run'; readonly seed: number }
  | { readonly type: 'activity'; readonly text: string }
  | { readonly type: 'line'; readonly line: StoryLine }
  | { readonly type: 'shrinking'; readonly best: SeedResult }
  | { readonly type: 'result'; readonly result: SeedResult }
  | { readonly type: 'done' }
  | {
      readonly type: 'failed';
      readonly isSetup: boolean;
      readonly message: string;
      readonly stack: string | undefined;
    };
