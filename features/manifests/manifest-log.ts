/** Reports on the manifests directory in the log and on the console. A retry does not repeat a message. */
import type { Outcome } from './manifest-records.js';
import type { PlannedFile } from './plan-files.js';
import type { ManifestsOptions } from './watch-manifests.js';

/** File names and the API's messages may contain control characters. */
const oneLine = (text: string): string => text.replace(/\p{Cc}+/gu, ' ');

export class ManifestLog {
  /** What was last reported, by file or other subject. */
  readonly #last = new Map<string, string>();

  constructor(private readonly ports: Pick<ManifestsOptions, 'logger' | 'progress'>) {}

  info(file: string, message: string): void {
    this.#write('info', file, message);
  }

  /** Sets or clears a subject's warning. */
  update(subject: string, warning: string | undefined): void {
    if (warning === undefined) this.#last.delete(subject);
    else if (this.#isNew(subject, warning)) this.#write('warn', subject, warning);
  }

  outcome({ name, hash }: PlannedFile, outcome: Outcome): void {
    if (!this.#isNew(name, JSON.stringify([hash, outcome]))) return;
    const { status, reason, message } = outcome.applied;
    if (status === 'True') this.info(name, `${name}: ${message}`);
    else this.#write('warn', name, reason === 'Waiting' ? `${message} (will retry)` : message);
    for (const warning of outcome.warnings) this.#write('warn', name, warning);
  }

  #isNew(subject: string, text: string): boolean {
    const isNew = this.#last.get(subject) !== text;
    this.#last.set(subject, text);
    return isNew;
  }

  #write(level: 'info' | 'warn', file: string, message: string): void {
    this.ports.logger[level]({ file }, `manifests: ${message}`);
    this.ports.progress.print(`manifests: ${oneLine(message)}`);
  }
}
