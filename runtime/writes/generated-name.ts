/** Implements metadata.generateName. The client generates the name, because the name determines the object's actor. */
import { AlreadyExistsError, GeneratedNameError } from '../../schemas/errors.js';
import { ask as limits } from '../../schemas/limits.js';
import type { Written } from '../../schemas/messages/resource.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { nameSuffix, type Random } from '../process/random.js';

const NAME_LENGTH_MAX = 63;
const SUFFIX_LENGTH = 5;

/** Retries with another name if a generated one is taken. Throws GeneratedNameError after the last attempt. */
export function withName(
  object: KubeObject,
  random: Random,
  write: (named: KubeObject) => Promise<Written>,
): Promise<Written> {
  const { name, generateName } = object.metadata;
  if (name) return write(object);
  if (generateName) return withGeneratedName(object, generateName, random, write);
  return write({ ...object, metadata: { ...object.metadata, name: '' } }); // Validation reports the missing name.
}

async function withGeneratedName(
  object: KubeObject,
  generateName: string,
  random: Random,
  write: (named: KubeObject) => Promise<Written>,
): Promise<Written> {
  const base = generateName.slice(0, NAME_LENGTH_MAX - SUFFIX_LENGTH);
  for (let tries = 1; ; tries++) {
    const metadata = { ...object.metadata, name: base + nameSuffix(random, SUFFIX_LENGTH) };
    try {
      return await write({ ...object, metadata });
    } catch (error) {
      if (!(error instanceof AlreadyExistsError)) throw error;
      if (tries >= limits.nameTriesMax) throw new GeneratedNameError(error);
    }
  }
}
