/** Creates ConfigMaps at a constant rate without waiting for responses, to simulate a user's changes for watchers. */
import { setTimeout as pause } from 'node:timers/promises';
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { bodyMaker, pathOf } from './bodies.js';
import { H2Connection } from './h2-connection.js';

export interface PacedRun {
  readonly target: Target;
  readonly perSecond: number;
  readonly measuredMs: number;
}

const nothing = { data: () => undefined, end: () => undefined };
let runs = 0;

answerParent(async ({ target, perSecond, measuredMs }: PacedRun): Promise<number> => {
  const connection = await H2Connection.open(target);
  const nextBody = bodyMaker('configmap', `${process.pid.toString(36)}-${runs++}`);
  const startedAt = performance.now();
  let sent = 0;
  for (let passedMs = 0; passedMs < measuredMs; passedMs = performance.now() - startedAt) {
    const due = (passedMs / 1000) * perSecond;
    for (; sent < due; sent++) connection.post(pathOf.configmap, nextBody(), nothing);
    await pause(1);
  }
  connection.close();
  return sent;
});
