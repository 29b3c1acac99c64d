/** Where the applications' manifests are, and how long their pods may take. */
import path from 'node:path';
import type { KubectlSession } from '../harness/kubectl-session.js';
import { root } from '../harness/source-rules.js';

export const PATIENCE_S = 180;

export const manifest = (name: string): string => path.join(root, 'test', 'applications', name);

/** For commands that take `--timeout`. */
export const patiently = (k: KubectlSession, line: string): Promise<string> =>
  k.ok(`${line} --timeout=${PATIENCE_S}s`, { timeoutMs: PATIENCE_S * 1_100 });
