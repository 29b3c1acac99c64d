/** Sweeps and soak tests have a short form for `npm test` and a long form for `npm run check -- long`. */

export const isLong = Boolean(process.env['TROUPE_TEST_LONG']);

export const sized = <T>({ short, long }: { readonly short: T; readonly long: T }): T => (isLong ? long : short);

/**
 * Selects generated cases, chaos faults and mutations. It is fixed by default, so that a commit always gets the same
 * ones.
 */
export const testSeed = Number(process.env['TROUPE_TEST_SEED'] ?? 1);
