/**
 * The contract between the versions in a trial (`trial.ts`), which must never change. With this variable,
 * `troupe run` does not switch to the selected version, leaves the run file to its parent and ignores rollouts. It
 * sends a readiness notification when its agent has registered, and exits when its agent crashes.
 */
export const TRIAL_VARIABLE = 'TROUPE_UPGRADE_TRIAL';

export const isTrial = (): boolean => process.env[TRIAL_VARIABLE] !== undefined;
