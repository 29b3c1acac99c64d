/** Statements that only a holder of the recovery key can make. Targets store some of them: never change one. Pure. */
import { createHmac } from 'node:crypto';
import type { Labels } from './labels.js';

/** Each statement has a space, which keeps it apart from every password: no repository has one in its path. */
export const prove = (recoveryKey: string, statement: string): string =>
  createHmac('sha256', recoveryKey).update(statement).digest('hex').slice(0, 32);

/** A worker can write any label into its volumes' repositories, so labels count there only with this proof. */
export function proveOrigin(recoveryKey: string, repository: string, labels: Labels): string {
  const { position, time, method, node, claimUid } = labels;
  return prove(recoveryKey, `origin ${JSON.stringify([repository, position, time, method, node, claimUid])}`);
}

export const proveControlNode = (recoveryKey: string, node: string, challenge: string): string =>
  prove(recoveryKey, `control-node ${JSON.stringify([node, challenge])}`);
