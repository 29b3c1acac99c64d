/**
 * All readers in a process share a cached object, so none may modify it. Tests set TROUPE_TEST_FREEZE, which turns such
 * a modification into a TypeError. Otherwise nothing is frozen, because that costs a walk over every object.
 */
import { deepFreeze } from '../../schemas/meta/deep-freeze.js';

const isFreezing = process.env['TROUPE_TEST_FREEZE'] === '1';

export const freezeInTests = <T>(object: T): T => (isFreezing ? deepFreeze(object) : object);
