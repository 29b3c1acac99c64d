/** The tests' own projects. After a change, run `npm run check -- compose --record`. */
import type { OwnCases } from '../own-case.js';
import { discovery } from './discovery.js';
import { keys } from './keys.js';
import { merging } from './merging.js';
import { rejected } from './rejected.js';
import { reported } from './reported.js';
import { reuse } from './reuse.js';
import { savedFiles } from './saved-files.js';

export const cases: OwnCases = { ...savedFiles, ...discovery, ...keys, ...merging, ...reuse, ...reported, ...rejected };
