/** Pulls and image garbage collection on a case's engine. */
import type { Progress } from '../../../../server/process/progress.js';
import { checkStalledPull, imageStoreChecks, STALL_TITLE } from '../../../contract/image-store.js';
import { dockerImageStage } from '../../../contract/docker-image-stage.js';
import type { NewerEngine } from '../../../harness/platforms/newer-engine.js';

export async function runImageJob({ docker, entering }: NewerEngine, progress: Progress): Promise<void> {
  const stage = dockerImageStage(docker, 5_000, entering);
  for (const [title, check] of Object.entries({ ...imageStoreChecks, [STALL_TITLE]: checkStalledPull }))
    await progress.step(title, () => check(stage));
}
