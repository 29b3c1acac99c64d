/** Parses the configuration of the ImagePolicyWebhook admission plugin, which is unversioned. */
import { invalid, required } from '../../schemas/meta/field-errors.js';
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { throwIfInvalid } from './admission-configuration.js';

const FIELD = 'imagePolicy';
const SECONDS_MAX = 1_800;

export interface ImagePolicy {
  /** Path of the kubeconfig file with the webhook's address, CA and client credentials. */
  readonly kubeconfig: string;
  /** How long the webhook's decisions are cached. */
  readonly allowTtlMs: number;
  readonly denyTtlMs: number;
  /** Admit pods while the webhook is unavailable (`defaultAllow`). */
  readonly defaultAllow: boolean;
}

/** Throws AdmissionSettingsError. */
export function parseImagePolicy(document: unknown): ImagePolicy {
  const reader = new FieldReader();
  const known = ['kubeConfigFile', 'allowTTL', 'denyTTL', 'retryBackoff', 'defaultAllow'];
  const fields = reader.fields(reader.fields(document, '', [FIELD])[FIELD], FIELD, known);
  /** 0 selects the default TTL, and -1 disables caching. */
  const readTtlMs = (name: string, defaultSeconds: number): number => {
    const seconds = reader.wholeNumber(fields[name], `${FIELD}.${name}`);
    if (seconds < -1 || seconds > SECONDS_MAX)
      reader.reject(invalid(`${FIELD}.${name}`, seconds, `must be -1 or between 0 and ${SECONDS_MAX}`));
    return seconds === -1 ? 0 : (seconds || defaultSeconds) * 1_000;
  };
  const kubeconfig = reader.text(fields['kubeConfigFile'], `${FIELD}.kubeConfigFile`);
  if (kubeconfig === '') reader.reject(required(`${FIELD}.kubeConfigFile`));
  const policy = {
    kubeconfig,
    allowTtlMs: readTtlMs('allowTTL', 300),
    denyTtlMs: readTtlMs('denyTTL', 30),
    defaultAllow: reader.flag(fields['defaultAllow'], `${FIELD}.defaultAllow`),
  };
  throwIfInvalid(reader);
  return policy;
}
