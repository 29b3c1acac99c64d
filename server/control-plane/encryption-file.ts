/** Reads the `--encryption-config` file, in YAML or JSON. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseEncryptionConfiguration } from '../../runtime/snapshots/encryption/encryption-configuration.js';
import { ConfigurationError } from '../../runtime/snapshots/encryption/field-errors.js';
import type { EncryptionFile } from '../../runtime/snapshots/encryption/open-encryption.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';

/** A key's name and secret may look like numbers. */
const texts = ['name', 'secret'];

/** The returned methods throw an Error with one line per problem, the first prefixed with the file's name. */
export function encryptionFile(name: string): EncryptionFile {
  const file = path.resolve(name);
  return {
    name: file,
    read() {
      try {
        return readFileSync(file, 'utf8');
      } catch (error) {
        throw new Error(`failed to read --encryption-config ${name}: ${(error as Error).message}`);
      }
    },
    parse(text) {
      try {
        return parseEncryptionConfiguration(readSettings(text, texts));
      } catch (error) {
        const problems = error instanceof ConfigurationError ? error.problems : [(error as Error).message];
        throw new Error(problems.map((problem, i) => (i === 0 ? `${file}: ${problem}` : `  ${problem}`)).join('\n'));
      }
    },
  };
}
