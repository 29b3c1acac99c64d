/** Paths of the applications' manifests, and the timeout for their pods. */
import path from 'node:path';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { root } from '../../../harness/source-rules.js';

export const PATIENCE_S = 180;

export const manifest = (name: string): string => path.join(root, 'test/checks/applications/applications', name);

/** Runs a kubectl command that accepts `--timeout`. */
export const patiently = (k: KubectlSession, line: string): Promise<string> =>
  k.ok(`${line} --timeout=${PATIENCE_S}s`, { timeoutMs: PATIENCE_S * 1_100 });
