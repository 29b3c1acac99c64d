/** Parses `--runtime`. */
import { InvalidArgumentError } from 'commander';
import { parseRuntimeName, type RuntimeName } from './runtime-name.js';

export const RUNTIME_VALUES = 'docker, containerd, a CRI socket such as unix:///run/crio/crio.sock, or simulated';

export function parseRuntimeFlag(text: string): RuntimeName {
  const name = parseRuntimeName(text);
  if (name === undefined) throw new InvalidArgumentError(`Must be ${RUNTIME_VALUES}.`);
  return name;
}
