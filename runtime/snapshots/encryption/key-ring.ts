/**
 * All keys of a configuration, and which one encrypts each type. As in Kubernetes, a stored value starts with its
 * provider and key name: `k8s:enc:aesgcm:v1:key1:`.
 */
import { createHmac } from 'node:crypto';
import type { Random } from '../../process/random.js';
import { type KeyIdentity, StoreUnusableError } from '../snapshot-store.js';
import { type Cipher, createCipher } from './ciphers.js';
import type { EncryptionKey, EncryptionProvider, EncryptionRule, ProviderKind } from './encryption-configuration.js';
import { matchesResource } from './resource-names.js';

const ENCRYPTED_PREFIX = Buffer.from('k8s:enc:');

export const isEncryptedValue = (bytes: Uint8Array): boolean =>
  ENCRYPTED_PREFIX.equals(bytes.subarray(0, ENCRYPTED_PREFIX.length));

/** No available key decrypts the data. The message names the key that is needed. */
export class MissingKeyError extends Error {
  override readonly name = 'MissingKeyError';

  constructor(
    readonly context: string,
    /** A description such as `the key "key1" of aesgcm`. */
    readonly key: string,
  ) {
    super(`${context} is encrypted with ${key}, which is not in this process's encryption configuration`);
  }
}

interface RingKey extends KeyIdentity {
  readonly start: Buffer;
  readonly cipher: Cipher;
  readonly writeBlocker?: EncryptionProvider['writeBlocker'];
}

interface RingRule {
  readonly resources: readonly string[];
  /** The key that encrypts, or undefined to store plaintext. */
  readonly writer: RingKey | undefined;
  readonly keys: readonly RingKey[];
}

interface TypeKeys {
  /** Whether a rule matches the type, even if that rule stores plaintext. */
  readonly isNamed: boolean;
  readonly writer: RingKey | undefined;
  /**
   * The keys to try for decryption. The type's own come first, because two rules may have different keys with the same
   * name.
   */
  readonly readers: readonly RingKey[];
}

export class KeyRing {
  readonly #types = new Map<string, TypeKeys>();

  private constructor(
    private readonly rules: readonly RingRule[],
    /** Keys that only decrypt: of earlier configurations, for the change log, and of one that cannot be used yet. */
    private readonly old: readonly RingKey[],
  ) {}

  static async of(rules: readonly EncryptionRule[], random: Random): Promise<KeyRing> {
    const made = await Promise.all(rules.map((rule) => ringRule(rule, random)));
    return new KeyRing(made, []);
  }

  /** Returns a ring that encrypts like this one, and also decrypts with the keys of `other`. */
  withReadersOf(other: KeyRing): KeyRing {
    return new KeyRing(this.rules, distinct([...this.old, ...other.all]));
  }

  private get all(): readonly RingKey[] {
    return [...this.rules.flatMap(({ keys }) => keys), ...this.old];
  }

  /** Identifies the keys of the current configuration. */
  get identities(): readonly KeyIdentity[] {
    return this.rules.flatMap(({ keys }) => keys).map(identityOf);
  }

  /** Identifies all keys that can decrypt. */
  get readers(): readonly KeyIdentity[] {
    return distinct(this.all).map(identityOf);
  }

  /** The keys that encrypt. */
  get writers(): readonly KeyIdentity[] {
    return this.rules.flatMap(({ writer }) => writer ?? []);
  }

  /** Returns why objects of the type cannot be written, or undefined if they can. */
  writeBlocker(type: string): string | undefined {
    return this.#keysFor(type).writer?.writeBlocker?.();
  }

  encrypts(type: string): boolean {
    return this.#keysFor(type).writer !== undefined;
  }

  /** Whether the stored bytes use a different key, or lack of one, than a new write would. */
  isOutdated(type: string, bytes: Uint8Array): boolean {
    const { isNamed, writer } = this.#keysFor(type);
    if (!isNamed) return false;
    return writer ? !startsWith(bytes, writer) : isEncryptedValue(bytes);
  }

  isNamed(type: string): boolean {
    return this.#keysFor(type).isNamed;
  }

  encrypt(type: string, bytes: Uint8Array, context: string): Uint8Array {
    const { writer } = this.#keysFor(type);
    return writer ? Buffer.concat([writer.start, ...writer.cipher.encrypt(bytes, context)]) : bytes;
  }

  /** Decrypts. Plaintext, written before encryption was enabled, is returned unchanged. Throws MissingKeyError. */
  decrypt(type: string, bytes: Uint8Array, context: string): Uint8Array {
    const plaintext = this.#tryDecrypt(type, bytes, context);
    if (!plaintext) throw new MissingKeyError(context, describeKey(bytes));
    return plaintext;
  }

  /** Describes the missing key that the bytes need, or returns undefined if they can be decrypted. */
  missingKey(type: string, bytes: Uint8Array, context: string): string | undefined {
    return this.#tryDecrypt(type, bytes, context) ? undefined : describeKey(bytes);
  }

  #tryDecrypt(type: string, bytes: Uint8Array, context: string): Uint8Array | undefined {
    if (!isEncryptedValue(bytes)) return bytes;
    for (const key of this.#keysFor(type).readers) {
      if (!startsWith(bytes, key)) continue;
      try {
        return key.cipher.decrypt(bytes.subarray(key.start.length), context);
      } catch {
        // Try the next key, which may have the same name.
      }
    }
    return undefined;
  }

  #keysFor(type: string): TypeKeys {
    const known = this.#types.get(type);
    if (known) return known;
    const rule = this.rules.find(({ resources }) => resources.some((name) => matchesResource(type, name)));
    const found = { isNamed: !!rule, writer: rule?.writer, readers: [...(rule?.keys ?? []), ...this.all] };
    this.#types.set(type, found);
    return found;
  }
}

const identityOf = ({ prefix, fingerprint }: KeyIdentity): KeyIdentity => ({ prefix, fingerprint });

const distinct = (keys: readonly RingKey[]): RingKey[] => [
  ...new Map(keys.map((key) => [key.fingerprint, key])).values(),
];

const startsWith = (bytes: Uint8Array, { start }: RingKey): boolean => start.equals(bytes.subarray(0, start.length));

async function ringRule({ resources, providers }: EncryptionRule, random: Random): Promise<RingRule> {
  const keys = await Promise.all(providers.map((provider) => ringKeys(provider, random)));
  return { resources, writer: keys[0]?.[0], keys: keys.flat() };
}

function ringKeys({ kind, keys, writeBlocker }: EncryptionProvider, random: Random): Promise<RingKey[]> {
  if (kind === 'identity') return Promise.resolve([]);
  return Promise.all(
    keys.map(async (key) => {
      const { prefix, fingerprint } = identifyKey(kind, key);
      return {
        prefix,
        fingerprint,
        start: Buffer.from(prefix),
        writeBlocker,
        cipher: await createCipher(kind, key, random),
      };
    }),
  );
}

export function identifyKey(kind: ProviderKind, { name, secret }: EncryptionKey): KeyIdentity {
  const prefix = `${ENCRYPTED_PREFIX.toString()}${kind}:${kind === 'kms' ? 'v2' : 'v1'}:${name}:`;
  return { prefix, fingerprint: createHmac('sha256', secret).update(prefix).digest('hex').slice(0, 16) };
}

/** Describes the key named in a ciphertext's prefix. */
function describeKey(bytes: Uint8Array): string {
  const [, , provider = '?', , name = '?'] = Buffer.from(bytes.subarray(0, 512)).toString('latin1').split(':');
  return `the key ${JSON.stringify(name)} of ${provider}`;
}

/** Runs a decryption of current data, for which a missing key is fatal: it becomes a StoreUnusableError. */
export function requireKey<T>(decrypt: () => T): T {
  try {
    return decrypt();
  } catch (error) {
    if (error instanceof MissingKeyError) throw new StoreUnusableError(error.message);
    throw error;
  }
}
