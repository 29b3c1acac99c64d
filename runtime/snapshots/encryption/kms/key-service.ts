/**
 * The port for a Kubernetes KMS v2 plugin, which encrypts with keys that never leave the KMS
 * (https://kubernetes.io/docs/tasks/administer-cluster/kms-provider/).
 */

/** A ciphertext, with the metadata that the plugin needs to decrypt it. */
export interface KmsCiphertext {
  readonly ciphertext: Uint8Array;
  readonly keyId: string;
  readonly annotations: Readonly<Record<string, Uint8Array>>;
}

export interface KeyService {
  /** Returns the id of the key that the plugin currently encrypts with. Rejects with an Error if it is unhealthy. */
  currentKeyId(): Promise<string>;
  encrypt(clear: Uint8Array): Promise<KmsCiphertext>;
  decrypt(sealed: KmsCiphertext): Promise<Uint8Array>;
}

/** A plugin's settings from the EncryptionConfiguration. */
export interface KeyServiceConfig {
  readonly name: string;
  /** The path of a Unix socket. */
  readonly socket: string;
  readonly timeoutMs: number;
}
