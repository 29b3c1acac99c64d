/** Redacts collected content and turns it into a file's text. Nothing enters a bundle any other way. */
import type { KnownSecrets } from './known-secrets.js';
import { isSecretName, REDACTED, redactPatterns } from './redact-patterns.js';
import type { Content } from './source.js';

/** The fields that hold free text. In the others, an environment value such as `Running` is a coincidence. */
const FREE_TEXT = new Set(['message', 'cause', 'event', 'says', 'mend', 'problem', 'skipped', 'last', 'failed']);

/** Events, container states and problems with these reasons quote a program's output, or an expanded command or path. */
const QUOTING_REASONS = new Set([
  'Unhealthy',
  'ProbeWarning',
  'Failed',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  'PostStartHookError',
  'ContainerConfigError',
  'CrashLoop',
  'NotReady',
  'PodFailed',
]);
/** These quote only names. */
const HARMLESS = /^(Failed to pull image |Error: \w{1,30}$|(Error: )?(secret|configmap) "[\w.-]+" not found$)/;

/** Keeps what failed, which stands before the first colon, quotation mark or bracket. */
const withoutQuote = (text: string): string =>
  HARMLESS.test(text) ? text : text.replace(/(:| ["'`([]).*/s, `: ${REDACTED}`);

export function renderContent(content: Content, known: KnownSecrets): string {
  const redactText = (text: string) => redactPatterns(known.redact(text));
  const redact = (value: unknown, isFree: boolean): unknown => {
    if (typeof value === 'string') return isFree ? redactText(value) : redactPatterns(value);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => redact(item, isFree));
    const isQuoting = 'reason' in value && QUOTING_REASONS.has(String(value.reason));
    const fields = Object.entries(value).map(([name, field]) => {
      const kept = isQuoting && FREE_TEXT.has(name) && typeof field === 'string' ? withoutQuote(field) : field;
      return [name, isSecretName(name) ? REDACTED : redact(kept, isFree || FREE_TEXT.has(name))];
    });
    return Object.fromEntries(fields);
  };
  switch (content.kind) {
    case 'output':
      return redactPatterns(content.text);
    case 'log':
      return redactText(content.text);
    case 'json':
      return `${JSON.stringify(redact(content.value, false), undefined, 2)}\n`;
    case 'list':
      return content.items.map((item) => `${JSON.stringify(redact(item, false))}\n`).join('');
  }
}
