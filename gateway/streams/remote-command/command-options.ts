/** Parses the query parameters of exec and attach. */
import { BadRequestError } from '../../../schemas/errors.js';
import type { Query } from '../../query.js';
import type { UpgradeKind } from '../handshake.js';

export interface StreamOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/**
 * Output is enabled by default, except for a SPDY client that names streams: it opens only those, so waiting for others
 * would hang. A terminal has no separate stderr. Throws BadRequestError if no stream is enabled.
 */
export function streamOptionsOf(query: Query, kind: UpgradeKind): StreamOptions {
  const named = (['stdin', 'stdout', 'stderr'] as const).some((name) => query.boolean(name));
  const output = kind === 'websocket' || !named;
  const tty = query.boolean('tty') ?? false;
  const stdin = query.boolean('stdin') ?? false;
  const stdout = query.boolean('stdout') ?? output;
  const stderr = (query.boolean('stderr') ?? output) && !tty;
  if (!stdin && !stdout && !stderr) throw new BadRequestError('you must specify at least 1 of stdin, stdout, stderr');
  return { stdin, stdout, stderr, tty };
}

/** Throws BadRequestError if there is no command. */
export function commandOf(query: Query): string[] {
  const command = query.all('command');
  if (command.length === 0) throw new BadRequestError('you must specify at least one command for the container');
  return command;
}
