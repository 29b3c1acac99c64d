/** Collects the warnings and refusals of one conversion. */
import type { KeyPath, LoadedProject } from '../project.js';
import type { Notice } from './conversion.js';
import { REFUSALS, type RefusalCode, WARNINGS, type WarningCode } from './reasons.js';
import { printableLine } from '../../schemas/text/printable.js';
import { truncate } from '../../schemas/text/truncate.js';

/** Keeps a notice readable if it quotes a very long value. */
const DETAIL_LENGTH_MAX = 400;

const printable = (text: string): string => printableLine(truncate(text, DETAIL_LENGTH_MAX));

const keyText = (path: KeyPath): string =>
  path.map((part, i) => (typeof part === 'number' ? `[${part}]` : `${i > 0 ? '.' : ''}${printable(part)}`)).join('');

export const compareText = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

const inFileOrder = (notices: ReadonlyMap<string, Notice>): Notice[] =>
  [...notices.values()].sort((a, b) => compareText(a.file, b.file) || a.line - b.line || compareText(a.key, b.key));

export class Notices {
  readonly #warnings = new Map<string, Notice>();
  readonly #refusals = new Map<string, Notice>();

  constructor(private readonly loaded: Pick<LoadedProject, 'locate'>) {}

  warn(code: WarningCode, path: KeyPath, detail = ''): undefined {
    this.#add(this.#warnings, code, WARNINGS[code], path, detail);
  }

  refuse(code: RefusalCode, path: KeyPath, detail = ''): undefined {
    this.#add(this.#refusals, code, REFUSALS[code], path, detail);
  }

  get warnings(): Notice[] {
    return inFileOrder(this.#warnings);
  }

  get refusals(): Notice[] {
    return inFileOrder(this.#refusals);
  }

  /** A resource that several services use, or a range of ports, is reported once. */
  #add(notices: Map<string, Notice>, code: string, text: string, path: KeyPath, detail: string): void {
    const { file, line } = this.loaded.locate(path);
    const reason = text.replace('%s', () => printable(detail));
    const identity = JSON.stringify([file, line, path.filter((part) => typeof part === 'string'), reason]);
    if (!notices.has(identity)) notices.set(identity, { file, line, key: keyText(path), code, reason });
  }
}
