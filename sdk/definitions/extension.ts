import type { Admission } from './admission.js';
import type { Operator } from './operator.js';
import type { Scoring } from './scoring.js';

/** The default export of an extension's file. It is plain data, so any copy of the SDK can run it. */
export type Extension = Operator | Admission | Scoring;
