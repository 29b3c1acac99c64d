/** These tests wait minutes for real containers, so only their own check runs them. */
export const whyNotLong = process.env['TROUPE_TEST_LONG'] === '1' ? undefined : 'run npm run check -- problems';
