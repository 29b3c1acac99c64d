/** 0.1.0 stored itself on a machine without `release.json`. */
import type { Release } from '../../../../schemas/release.js';

export const releaseOfUndescribed = (name: string): Release => ({ version: name, format: 1, formatOldest: 1 });
