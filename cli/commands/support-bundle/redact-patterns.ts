/** Removes what looks like a credential from text. Every repetition is bounded or ends the match, so time is linear. Pure. */

export const REDACTED = '[redacted]';

const SECRET_NAME = String.raw`(?:passw(?:or)?d|passphrase|secret|token|credentials?|(?:api|access|private|secret|account)[-_]?key|key-data|signature)`;
/** A quoted string, also one within a JSON string, or a bare word. */
const VALUE = String.raw`(?:\\"(?:(?!\\").){0,4096}\\"|"(?:[^"\\\n]|\\.){0,4096}"|'[^'\n]{0,4096}'|[^\s"]+)`;

const RULES: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----[\w+/=\s\\:,]*(?:-----END [A-Z ]{0,30}-----)?/g, REDACTED],
  // The output of probes and hooks, and the requests in Docker's debug log, which contain a container's environment.
  [/((?:probe (?:failed|errored|warning)|form data): ).*/g, `$1${REDACTED}`],
  // A runtime's log quotes the expanded command or path of a container that cannot start.
  [/(OCI runtime \w{1,16} failed: ).*/g, `$1${REDACTED}`],
  // Errors in manifests may quote the file, so only its name and line stay.
  [/(lifecycle hook |manifests: \S{1,512} ).*/g, `$1${REDACTED}`],
  // Up to the last `@`, because users do not always escape passwords.
  [/(:\/\/)[^\s"]{1,512}@/g, `$1${REDACTED}@`],
  // A webhook's path is its credential. Paths of the API and of registries stay.
  [/(\bhttps?:\/\/[^\s"/]{1,512}\/)(?!(?:apis?|v2|troupe)\/(?!webhooks)|version\b)[^\s"\\]+/g, `$1${REDACTED}`],
  [/(\bhttps?:\/\/[^\s"?#]{1,512}[?#])[^\s"]+/g, `$1${REDACTED}`],
  [
    /\b((?:authorization|cookie)\\?"?: ?\\?"?)(?=(?:bearer|basic|apikey|digest) |[\w-]{1,64}=)[^"\n]+/gi,
    `$1${REDACTED}`,
  ],
  [/\b(Bearer|Basic) [\w.~+/=-]{12,}/g, `$1 ${REDACTED}`],
  [new RegExp(String.raw`(--[a-z-]{0,40}${SECRET_NAME} +)(?!-)${VALUE}`, 'gi'), `$1${REDACTED}`],
  [new RegExp(String.raw`(${SECRET_NAME}(?:=|\\?["']: ?)|passw(?:or)?d: )${VALUE}`, 'gi'), `$1${REDACTED}`],
  // Any environment variable, and what validation quotes.
  [new RegExp(String.raw`(\b[A-Z][A-Z\d_]{2,63}=|Invalid value: )${VALUE}`, 'g'), `$1${REDACTED}`],
  // JSON Web Tokens, join tokens and NATS seeds.
  [/\b(?:eyJ[\w.-]{20,}|troupe1\.[\w-]+|S[UAO][A-Z2-7]{56})/g, REDACTED],
];

/** Random strings, such as keys and the token in a webhook's path. Names and digests have no capital letters. */
const isRandom = (word: string): boolean =>
  word.split('/').some(({ length }) => length >= 20) && /[A-Z]/.test(word) && /[a-z]/.test(word) && /\d/.test(word);

export const isSecretName = (name: string): boolean => new RegExp(`${SECRET_NAME}$`, 'i').test(name);

export const redactPatterns = (text: string): string =>
  RULES.reduce((rest, [pattern, replacement]) => rest.replace(pattern, replacement), text).replace(
    /[A-Za-z\d+/]{24,}={0,2}/g,
    (word) => (isRandom(word) ? REDACTED : word),
  );
