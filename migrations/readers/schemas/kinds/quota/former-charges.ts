/** Up to release 0.2.0, a quota's pending charges were under this key. The next charge or recount moves them. */
export const FORMER_CHARGES_KEY = 'quota.troupe.dev/charges';
