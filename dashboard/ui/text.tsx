import type { ReactElement } from 'react';

/** Control characters except tab and newline, and characters that reorder or hide text. */
const INVISIBLE = /[^\P{Cc}\t\n]|[\u061c\u200b\u200e\u200f\u2028-\u202e\u2060\u2066-\u2069\ufeff]/gu;

/** Replaces invisible characters with their code, such as `‹U+202E›`, so that text cannot disguise itself. */
export function visibleText(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replace(INVISIBLE, (found) => `‹U+${found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}›`);
}

/** Text from the cluster: names, labels, messages. It cannot change the direction of the text around it. */
export function Text({ children }: { children: string | number | undefined | null }): ReactElement {
  return <bdi>{visibleText(String(children ?? ''))}</bdi>;
}

/** `plural(2, 'pod')` is `2 pods`. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`;
}
