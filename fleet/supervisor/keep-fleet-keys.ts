/** Restores a control-plane node's lost key files while its supervisor runs. A fleet may have no other copy of them. */
import { tryReadText } from '../../runtime/process/try-read.js';
import { type KeyFile, type KeyFilePorts, keepKeyFile } from '../../server/control-plane/keep-key-file.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { ensureFleetStoreKey, hasLostFleetKey } from '../state/fleet-store-key.js';
import { storedPem } from '../state/stored-pems.js';

/** The supervisor cannot verify these, so it leaves a file alone that has another valid value. */
const UNVERIFIED_KEYS = ['caKey', 'redisAdmin', 'redisReplica'] as const;
type KeyName = (typeof UNVERIFIED_KEYS)[number];

/** Returns the functions that check once more and stop. */
export function keepFleetKeys(directory: FleetDirectory, ports: KeyFilePorts): (() => void)[] {
  const { data } = directory.read();
  const storeKey: KeyFile = {
    file: directory.path('storeKey'),
    isIntact: () => !hasLostFleetKey(directory, data),
    restore: () => void ensureFleetStoreKey(directory),
  };
  const others = UNVERIFIED_KEYS.map((name) => rememberKey(directory, name));
  return [storeKey, ...others].map((key) => keepKeyFile(key, ports));
}

function rememberKey(directory: FleetDirectory, name: KeyName): KeyFile {
  const file = directory.path(name);
  let [seen, remembered] = ['', ''];
  function isIntact(): boolean {
    const text = tryReadText(file).trim();
    const isNewKey = text !== seen && text !== '' && (name !== 'caKey' || storedPem(directory, name) !== undefined);
    if (isNewKey) remembered = text;
    seen = text;
    return remembered === '' || text === remembered;
  }
  isIntact();
  return { file, isIntact, restore: () => directory.writeSecret(name, remembered) };
}
