/**
 * The proof in a volume's snapshot of release 0.3.0 covers only its position. A worker can reuse it with other labels,
 * but only at a position that precedes all later ones. Pure.
 */
import type { Labels } from '../../../../../features/backups/target/labels.js';
import { prove } from '../../../../../features/backups/target/proofs.js';

export const hasPositionProof = (recoveryKey: string, repository: string, { position = '', proof }: Labels): boolean =>
  proof === prove(recoveryKey, `position ${repository} ${position}`);
