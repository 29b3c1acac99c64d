/** Flags and argument parsers that several commands share. */
import type { EventEmitter } from 'node:events';
import { type Command, InvalidArgumentError } from 'commander';

/** Rejects an empty path, such as an unset shell variable produces, because it would mean the current directory. */
export function parseDirectory(text: string): string {
  if (text === '') throw new InvalidArgumentError('Must not be empty.');
  return text;
}

/** Has the same effect as the flag on the command line, which makes another flag its alias. */
export function emitFlag(command: Command, flag: string, value: string): void {
  (command as unknown as EventEmitter).emit(`option:${flag.slice(2)}`, value);
}

export const integerUpTo = (max: number) => (text: string) => {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > max)
    throw new InvalidArgumentError(`Must be an integer from 1 to ${max}.`);
  return count;
};

const certificateYearsMax = 10;

export const withCertificateYears = (command: Command): Command =>
  command.option(
    '--certificate-years <count>',
    'Validity in years of newly issued certificates, including the one in the kubeconfig (default: 1)',
    integerUpTo(certificateYearsMax),
  );

export function parseHostAndPort(text: string): { host: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (!match || port > 65_535) throw new InvalidArgumentError('Must be HOST:PORT, such as 127.0.0.1:6443 or [::1]:0.');
  return { host: match[1] ?? match[2] ?? '', port };
}
