/**
 * The encrypting providers of an EncryptionConfiguration, each with one key. The output is laid out as Kubernetes
 * stores it in etcd.
 */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import type { Random } from '../../process/random.js';
import type { EncryptionKey, ProviderKind } from './encryption-configuration.js';

/**
 * Encrypts and decrypts with one key. `about` names the object. Providers that support it authenticate that name, so
 * that a ciphertext moved to another object fails to decrypt.
 */
export interface Cipher {
  /** Encrypts, and returns the parts to concatenate. */
  seal(clear: Uint8Array, about: string): readonly Uint8Array[];
  /** Decrypts. Throws if the key is wrong or, except with aescbc, whenever the ciphertext was modified. */
  open(sealed: Uint8Array, about: string): Uint8Array;
}

const IV_BYTES = 16;
const GCM_NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** A known prefix of the plaintext in CBC mode, whose padding check alone would accept one wrong key in 256. */
const RIGHT_KEY = Buffer.alloc(8);

const aesBits = ({ secret }: EncryptionKey) => secret.length * 8;

function aescbc(key: EncryptionKey, random: Random): Cipher {
  const name = `aes-${aesBits(key)}-cbc`;
  return {
    seal(clear) {
      const iv = random.bytes(IV_BYTES);
      const cipher = createCipheriv(name, key.secret, iv);
      return [iv, cipher.update(RIGHT_KEY), cipher.update(clear), cipher.final()];
    },
    open(sealed) {
      const decipher = createDecipheriv(name, key.secret, sealed.subarray(0, IV_BYTES));
      const clear = Buffer.concat([decipher.update(sealed.subarray(IV_BYTES)), decipher.final()]);
      if (!RIGHT_KEY.equals(clear.subarray(0, RIGHT_KEY.length))) throw new Error('another key sealed it');
      return clear.subarray(RIGHT_KEY.length);
    },
  };
}

function aesgcm(key: EncryptionKey, random: Random): Cipher {
  const name = aesBits(key) === 128 ? 'aes-128-gcm' : aesBits(key) === 192 ? 'aes-192-gcm' : 'aes-256-gcm';
  return {
    seal(clear, about) {
      const nonce = random.bytes(GCM_NONCE_BYTES);
      const cipher = createCipheriv(name, key.secret, nonce).setAAD(Buffer.from(about));
      return [nonce, cipher.update(clear), cipher.final(), cipher.getAuthTag()];
    },
    open(sealed, about) {
      const end = sealed.length - TAG_BYTES;
      const nonce = sealed.subarray(0, GCM_NONCE_BYTES);
      const decipher = createDecipheriv(name, key.secret, nonce, { authTagLength: TAG_BYTES })
        .setAAD(Buffer.from(about))
        .setAuthTag(sealed.subarray(end));
      const clear = decipher.update(sealed.subarray(GCM_NONCE_BYTES, end));
      decipher.final(); // Throws if the authentication tag does not match.
      return clear;
    },
  };
}

const SALT_BYTES = 32;

/**
 * AES-GCM with a key derived for each message, so that there is no limit on the number of writes under the shared key.
 */
function derived(key: EncryptionKey, random: Random): Cipher {
  const cipherFor = (salt: Uint8Array) => {
    const secret = createHmac('sha256', key.secret).update(salt).digest();
    return aesgcm({ name: key.name, secret }, random);
  };
  return {
    seal(clear, about) {
      const salt = random.bytes(SALT_BYTES);
      return [salt, ...cipherFor(salt).seal(clear, about)];
    },
    open: (sealed, about) => cipherFor(sealed.subarray(0, SALT_BYTES)).open(sealed.subarray(SALT_BYTES), about),
  };
}

/** XSalsa20-Poly1305, which OpenSSL does not provide. */
async function secretbox({ secret }: EncryptionKey, random: Random): Promise<Cipher> {
  const { default: nacl } = await import('tweetnacl');
  const { nonceLength } = nacl.secretbox;
  return {
    seal(clear) {
      const nonce = random.bytes(nonceLength);
      return [nonce, nacl.secretbox(plain(clear), nonce, secret)];
    },
    open(sealed) {
      const clear = nacl.secretbox.open(
        plain(sealed.subarray(nonceLength)),
        plain(sealed.subarray(0, nonceLength)),
        secret,
      );
      if (!clear) throw new Error('another key sealed it');
      return clear;
    },
  };
}

/** Views the bytes as a plain Uint8Array. The library expects `slice` to copy, which Buffer's does not. */
const plain = (bytes: Uint8Array) => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);

export async function cipherOf(
  kind: Exclude<ProviderKind, 'identity'>,
  key: EncryptionKey,
  random: Random,
): Promise<Cipher> {
  if (kind === 'secretbox') return secretbox(key, random);
  if (kind === 'kms') return derived(key, random);
  return kind === 'aescbc' ? aescbc(key, random) : aesgcm(key, random);
}
