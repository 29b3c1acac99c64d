/** The `troupe` entry point. Each command's code is loaded only when that command runs. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { setStartCommand } from '../client/start-command.js';
import { setWarningOutput } from '../client/warnings.js';
import { setGeneratedDirectory } from '../schemas/openapi/load.js';
import { commandLine } from '../server/process/command-line.js';
import { definedName } from './command-names.js';
import { useCompileCache } from './compile-cache.js';
import { respectExplicitHeapLimits } from './heap-limit.js';
import { helpAsFlag } from './help-word.js';
import { handleOutputErrors } from './handle-output-errors.js';
import { resolveChunksDirectly } from './resolve-chunks.js';
import { stderr } from '../server/process/terminal.js';

const buildDirectory = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

/** The commands that keep running. */
const SERVERS: readonly string[] = ['up', 'host', 'gateway', 'node', 'node-container', 'failover-manager', 'run'];

await main(process.argv);

async function main(argv: readonly string[]): Promise<void> {
  respectExplicitHeapLimits();
  const [typed, ...rest] = helpAsFlag(argv.slice(2));
  const word = definedName(typed ?? 'up');
  handleOutputErrors(word);
  resolveChunksDirectly(import.meta.url);
  useCompileCache(buildDirectory, word);
  setGeneratedDirectory(path.join(buildDirectory, 'schemas', 'openapi', 'generated'));
  setStartCommand(commandLine('up'));
  setWarningOutput((line) => stderr.line(line));
  if (SERVERS.includes(word)) (await import('../server/process/v8-optimizer.js')).switchOptimizerByLoad();
  try {
    // The client parses its own arguments, because commander would consume the `--` in `exec POD -- COMMAND`.
    if (word === 'k' || word === 'kubectl') process.exitCode = await (await import('./commands/k/main.js')).k(rest);
    else if (word === 'node-container')
      await (await import('./commands/node-container/main.js')).runInNodeContainer(rest);
    else if (word === 'helm' && !/^(-h|--help|--help-all)$/.test(rest[0] ?? ''))
      await (await import('./commands/helm/main.js')).runHelm(rest);
    else await (await import('./run-command.js')).runCommand(word, typed, rest);
  } catch (error) {
    stderr.message(`troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}`);
    process.exitCode = 1;
  }
}
