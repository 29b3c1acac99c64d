/** `--encryption-config`, for every process that uses the store. */
import path from 'node:path';
import { type Command, Option } from 'commander';
import { emitFlag } from './shared-flags.js';

const kubernetesName = 'encryption-provider-config';

/**
 * Also accepts kube-apiserver's name for the flag. The path is made absolute, because other commands read it from the
 * running cluster.
 */
export function addEncryptionFlag(command: Command, more = ''): Command {
  const help = `EncryptionConfiguration file for encryption at rest (see docs/security/hardening.md#encryption-at-rest)${more}`;
  return command
    .option('--encryption-config <file>', help, (file) => path.resolve(file))
    .addOption(new Option(`--${kubernetesName} <file>`).hideHelp())
    .on(`option:${kubernetesName}`, (file: string) => emitFlag(command, '--encryption-config', file));
}
