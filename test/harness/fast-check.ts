/**
 * fast-check with a fixed seed. By default it derives one from the time, so a commit could pass once and fail later.
 */
import * as fc from 'fast-check';
import { testSeed } from './test-size.js';

fc.configureGlobal({ seed: testSeed });

export { fc };
