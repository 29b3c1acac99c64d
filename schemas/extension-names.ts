/** The names that the SDK and the server share. Deployed extensions depend on them, so they must not change. */
import { hash } from 'node:crypto';

export const EXTENSION_NAMESPACE = 'troupe-extensions';
/** Names an extension's roles, bindings and webhook configurations. */
export const qualifiedNameOf = (name: string): string => `troupe-extension-${name}`;
/** No extension's name has a dot, so this cannot be the Secret of another's environment. */
export const tlsSecretNameOf = (name: string): string => `${name}.tls`;

export const digestOf = (value: unknown): string => hash('sha256', JSON.stringify(value)).slice(0, 10);

/** For an admission rule's pods. The process reads its certificate once, so a new one must replace them. */
export const certificateAnnotationOf = (tls: Readonly<Record<string, string>>): Record<string, string> => ({
  'troupe.dev/certificate': digestOf(tls['tls.crt']),
});
