import type { Progress } from '../../../../server/process/progress.js';
import { buildGoProgram, type GoProgram } from '../../../harness/programs/build-go-program.js';
import type { StandInImage } from '../../../harness/lab/stand-in-images.js';

/** An image that starts one Go program, as a user other than root. `file` is its path in the published image. */
export async function goImage(
  name: string,
  file: string,
  program: GoProgram,
  progress: Progress,
): Promise<StandInImage> {
  const files = { [file]: await buildGoProgram(program, progress) };
  return { names: [name], files, config: { Entrypoint: [file], User: '65534:65534' } };
}
