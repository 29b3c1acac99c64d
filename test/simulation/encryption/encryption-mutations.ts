/** The mutations of the store's encryption. The simulation of encryption must detect each. */
import type { Mutation } from '../mutations.js';

const DIRECTORY = 'runtime/snapshots/encryption';

export const encryptionMutations: readonly Mutation[] = [
  {
    name: 'a batch of Secrets is committed in plain text',
    module: `${DIRECTORY}/encrypted-store.js`,
    find: '[type, encrypt(type, all)]',
    replace: '[type, all]',
  },
  {
    name: "a Secret's labels are stored in plain text",
    module: `${DIRECTORY}/encrypted-entries.js`,
    find: '...rest, key,',
    replace: '...rest, previous, selectables, key,',
  },
  {
    name: 'Secrets are loaded without their decryption',
    module: `${DIRECTORY}/encrypted-entries.js`,
    find: 'bytes && isEncryptedValue(bytes)',
    replace: 'false',
  },
  {
    name: 'Secrets stay in plain text after a running store has adopted its key',
    module: `${DIRECTORY}/open-encryption.js`,
    find: 'await this.#followAdoption();',
    replace: ';',
  },
];
