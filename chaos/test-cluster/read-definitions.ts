/** Reads the CustomResourceDefinitions of `--crds`. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { ApiObject } from '../../client/session.js';
import { unpackItems } from '../../client/unpack-items.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { parseManifest, pathsOf } from '../../server/process/read-manifests.js';

export interface Definition {
  readonly file: string;
  readonly object: ApiObject;
}

const KIND = 'CustomResourceDefinition';

/**
 * Other documents are skipped, as in envtest, so that an operator's whole manifest or a directory with a
 * kustomization.yaml works. Of two definitions with one name the later counts. Throws a one-line Error.
 */
export function readDefinitions(paths: readonly string[]): readonly Definition[] {
  const all = paths.flatMap((given) => {
    try {
      return readPath(path.resolve(given));
    } catch (error) {
      throw new Error(`--crds ${given}: ${(error as Error).message.replace(/^error: /, '')}`, { cause: error });
    }
  });
  return [...new Map(all.map((definition) => [definition.object.metadata.name, definition])).values()];
}

function readPath(fileOrDirectory: string): readonly Definition[] {
  if (!existsSync(fileOrDirectory)) throw new Error(`${fileOrDirectory} does not exist`);
  const found = pathsOf(fileOrDirectory).flatMap(readFile);
  if (found.length === 0) throw new Error(`no ${KIND} found; name their file, or the directory that directly holds it`);
  return found;
}

function readFile(file: string): readonly Definition[] {
  return parseManifest(readFileSync(file), file)
    .filter(({ value }) => isJsonObject(value) && (value['kind'] === KIND || Array.isArray(value['items'])))
    .flatMap(({ value }) => unpackItems(value, (message) => new Error(`${file}: ${message}`)))
    .filter(({ kind }) => kind === KIND)
    .map((object) => ({ file, object }));
}
