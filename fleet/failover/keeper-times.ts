/** How long a keeper waits for what. They belong together: the next master may answer only when the address of the last one has surely ended. */

export const keeperTimes = {
  /** Between two beats of an owner. */
  beatEveryMs: 250,
  /** Between two looks while somebody is elected, or has just been. */
  hurryMs: 20,
  /** Whole seconds, as the kernel counts. Three beats may be late before a living owner's address goes. */
  addressLifeMs: 1_000,
  /** An address is renewed at most so long after the vote for it was asked. */
  renewWithinMs: 300,
  /** The kernel looks for addresses that have ended at most once a second. */
  kernelLateMs: 1_050,
  /** An owner whose beat has not changed for so long is about to lose its address: the next one is elected while that runs out. */
  suspectMs: 1_000,
  /** The store's server answers nothing for so long, though it runs: its keeper gives up. */
  silentMaxMs: 1_500,
  /** The API's server answers nothing for so long: another machine may have the address. */
  apiSilentMaxMs: 3_000,
  /** On a machine that leaves it has ended: so long it may take to answer what it had begun. */
  apiLeavesMs: 1_000,
  /** While the voter itself was away, nobody could beat: so long it must have answered before a silent owner is given up. */
  voterBackMs: 600,
  /** So long an election prefers others to the last master, who would have to be copied from anew. */
  patienceMs: 1_500,
} as const;

/** An owner whose beat has not changed for so long has lost its address. */
export const ownerEndsMs = keeperTimes.renewWithinMs + keeperTimes.addressLifeMs + keeperTimes.kernelLateMs;
