/**
 * The encrypting providers of an EncryptionConfiguration, each with one key. The output is laid out as Kubernetes
 * stores it in etcd.
 */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import type { Random } from '../../process/random.js';
import type { EncryptionKey, ProviderKind } from './encryption-configuration.js';

/**
 * Encrypts and decrypts with one key. `context` names the object. Providers that support it authenticate that name, so
 * that a ciphertext moved to another object fails to decrypt.
 */
export interface Cipher {
  /** Encrypts, and returns the parts to concatenate. */
  encrypt(plaintext: Uint8Array, context: string): readonly Uint8Array[];
  /** Decrypts. Throws if the key is wrong or the ciphertext was modified; aescbc cannot detect every modification. */
  decrypt(ciphertext: Uint8Array, context: string): Uint8Array;
}

const IV_BYTES = 16;
const GCM_NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** A known prefix of the plaintext in CBC mode, whose padding check alone would accept one wrong key in 256. */
const KEY_CHECK_PREFIX = Buffer.alloc(8);

const aesBits = ({ secret }: EncryptionKey) => secret.length * 8;

function aescbc(key: EncryptionKey, random: Random): Cipher {
  const name = `aes-${aesBits(key)}-cbc`;
  return {
    encrypt(plaintext) {
      const iv = random.bytes(IV_BYTES);
      const cipher = createCipheriv(name, key.secret, iv);
      return [iv, cipher.update(KEY_CHECK_PREFIX), cipher.update(plaintext), cipher.final()];
    },
    decrypt(ciphertext) {
      const decipher = createDecipheriv(name, key.secret, ciphertext.subarray(0, IV_BYTES));
      const plaintext = Buffer.concat([decipher.update(ciphertext.subarray(IV_BYTES)), decipher.final()]);
      if (!KEY_CHECK_PREFIX.equals(plaintext.subarray(0, KEY_CHECK_PREFIX.length)))
        throw new Error('the data was encrypted with a different key');
      return plaintext.subarray(KEY_CHECK_PREFIX.length);
    },
  };
}

function aesgcm(key: EncryptionKey, random: Random): Cipher {
  const name = aesBits(key) === 128 ? 'aes-128-gcm' : aesBits(key) === 192 ? 'aes-192-gcm' : 'aes-256-gcm';
  return {
    encrypt(plaintext, context) {
      const nonce = random.bytes(GCM_NONCE_BYTES);
      const cipher = createCipheriv(name, key.secret, nonce).setAAD(Buffer.from(context));
      return [nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()];
    },
    decrypt(ciphertext, context) {
      const end = ciphertext.length - TAG_BYTES;
      const nonce = ciphertext.subarray(0, GCM_NONCE_BYTES);
      const decipher = createDecipheriv(name, key.secret, nonce, { authTagLength: TAG_BYTES })
        .setAAD(Buffer.from(context))
        .setAuthTag(ciphertext.subarray(end));
      const plaintext = decipher.update(ciphertext.subarray(GCM_NONCE_BYTES, end));
      decipher.final(); // Throws if the authentication tag does not match.
      return plaintext;
    },
  };
}

const SALT_BYTES = 32;

/**
 * AES-GCM with a key derived for each message, so that there is no limit on the number of writes under the shared key.
 */
function derivedKeyGcm(key: EncryptionKey, random: Random): Cipher {
  const cipherFor = (salt: Uint8Array) => {
    const secret = createHmac('sha256', key.secret).update(salt).digest();
    return aesgcm({ name: key.name, secret }, random);
  };
  return {
    encrypt(plaintext, context) {
      const salt = random.bytes(SALT_BYTES);
      return [salt, ...cipherFor(salt).encrypt(plaintext, context)];
    },
    decrypt: (ciphertext, context) =>
      cipherFor(ciphertext.subarray(0, SALT_BYTES)).decrypt(ciphertext.subarray(SALT_BYTES), context),
  };
}

/** XSalsa20-Poly1305, which OpenSSL does not provide. */
async function secretbox({ secret }: EncryptionKey, random: Random): Promise<Cipher> {
  const { default: nacl } = await import('tweetnacl');
  const { nonceLength } = nacl.secretbox;
  return {
    encrypt(plaintext) {
      const nonce = random.bytes(nonceLength);
      return [nonce, nacl.secretbox(toUint8Array(plaintext), nonce, secret)];
    },
    decrypt(ciphertext) {
      const plaintext = nacl.secretbox.open(
        toUint8Array(ciphertext.subarray(nonceLength)),
        toUint8Array(ciphertext.subarray(0, nonceLength)),
        secret,
      );
      if (!plaintext) throw new Error('the data was encrypted with a different key');
      return plaintext;
    },
  };
}

/** Views the bytes as a plain Uint8Array. The library expects `slice` to copy, which Buffer's does not. */
const toUint8Array = (bytes: Uint8Array) => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);

export async function createCipher(
  kind: Exclude<ProviderKind, 'identity'>,
  key: EncryptionKey,
  random: Random,
): Promise<Cipher> {
  if (kind === 'secretbox') return secretbox(key, random);
  if (kind === 'kms') return derivedKeyGcm(key, random);
  return kind === 'aescbc' ? aescbc(key, random) : aesgcm(key, random);
}
