/** Standard output and error. Commands print through these, so that no text from a cluster can drive the terminal. */
import { printableLine, printableText } from '../../schemas/text/printable.js';

/** Methods that return a boolean return false if the stream's buffer is full. */
class Output {
  constructor(private readonly name: 'stdout' | 'stderr') {}

  /** Prints exactly one line. */
  line(text: string): boolean {
    return this.lines([text]);
  }

  /** Prints exactly one line for each item. */
  lines(texts: readonly string[]): boolean {
    return process[this.name].write(texts.map((text) => `${printableLine(text)}\n`).join(''));
  }

  /** Keeps line feeds, and adds none. For Troupe's own paragraphs, tables, JSON and the result of `yamlText`. */
  write(text: string): boolean {
    return process[this.name].write(printableText(text));
  }

  json(value: unknown): void {
    this.write(`${JSON.stringify(value, undefined, 2)}\n`);
  }

  /** Prints an error's message. Further lines are indented, so that they cannot pass for other output. */
  message(text: string): void {
    this.write(`${text.replace(/\n(?=[^ \n])/g, '\n  ')}\n`);
  }

  /** Replaces the current line of a terminal. */
  overwrite(text: string): void {
    process[this.name].write(`\r\x1b[K${printableLine(text)}`);
  }

  /** Resolves once everything has been written. */
  flush(): Promise<void> {
    return new Promise((resolve) => process[this.name].write('', () => resolve()));
  }
}

export const stdout = new Output('stdout');
export const stderr = new Output('stderr');
