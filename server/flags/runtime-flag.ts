/** Defines and parses `--runtime`. */
import { InvalidArgumentError, Option } from 'commander';
import { parseRuntimeName, type RuntimeName } from './runtime-name.js';

export const CRI_SOCKET_HELP = 'a CRI socket such as unix:///run/crio/crio.sock';

export function parseRuntimeFlag(text: string): RuntimeName {
  const name = parseRuntimeName(text);
  if (name === undefined)
    throw new InvalidArgumentError(`Must be docker, containerd, simulated, or ${CRI_SOCKET_HELP}.`);
  return name;
}

/** The choices are for the help and for completion. The parser, which is set after them, also accepts a socket. */
export const runtimeOption = (defaultHelp?: string): Option =>
  new Option(
    '--runtime <name>',
    `Container runtime, or ${CRI_SOCKET_HELP}${defaultHelp ? ` (default: ${defaultHelp})` : ''}`,
  )
    .choices(['docker', 'containerd', 'simulated'])
    .argParser(parseRuntimeFlag);
