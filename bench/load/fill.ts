/** Fills a cluster with objects. */
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { type BodyKind, bodyMaker, pathOf } from './bodies.js';
import { H2Connection } from './h2-connection.js';

export interface FillRun {
  readonly target: Target;
  readonly objects: number;
  readonly kind?: BodyKind;
}

const inFlight = 64;

answerParent(async ({ target, objects, kind = 'configmap' }: FillRun): Promise<number> => {
  const connection = await H2Connection.open(target);
  const nextBody = bodyMaker(kind, 'fill');
  let sent = 0;
  const one = (done: () => void) => {
    if (sent++ >= objects) return done();
    connection.post(pathOf[kind], nextBody(), { data: () => undefined, end: () => one(done) });
  };
  await Promise.all(Array.from({ length: inFlight }, () => new Promise<void>((resolve) => one(resolve))));
  connection.close();
  return objects;
});
