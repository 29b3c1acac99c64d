import { ExactNumber } from '../../../../schemas/json/exact-number.js';

const INT64_MAX = new ExactNumber('9223372036854775807');

/** Earlier releases stored the largest int64 rounded up, to a number that overflows. Returns other values unchanged. */
export const readStoredInt64 = (value: unknown): unknown => (value === 2 ** 63 ? INT64_MAX : value);
