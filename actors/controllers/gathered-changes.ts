/** A look at something costs as much as it has pods. So the changes of what is large are gathered, a millisecond for each pod. */
const SMALL = 20;
const PAUSE_MAX_MS = 1_000;

/** How long they are gathered before the next look. */
export const gatheringMs = (pods: number): number => (pods < SMALL ? 0 : Math.min(PAUSE_MAX_MS, pods));

const BRIEF_SMALL = 200;
const BRIEF_PODS_PER_MS = 25;

/** The same where a rollout waits for the look: just long enough that looks take a tenth of the time at most, however many pods change one after the other. */
export const briefGatheringMs = (pods: number): number =>
  pods < BRIEF_SMALL ? 0 : Math.min(PAUSE_MAX_MS, pods / BRIEF_PODS_PER_MS);
