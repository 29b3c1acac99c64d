/**
 * `npm run check -- store` (see README.md). It runs itself again in new namespaces, so that everything it starts exits
 * with it.
 */
import { spawn } from 'node:child_process';
import path from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { Progress } from '../../../../server/process/progress.js';
import { ensureServer } from '../../../../tools/test-runner/test-servers.js';
import { faultsOfStore } from './scenario.js';

const buildFolder = path.resolve(import.meta.dirname, '../../../..');
const progress = new Progress();
const INSIDE = 'TROUPE_STORE_FAULTS';
/** Arguments for the mutation runs. */
const WITHOUT_A_RULE = {
  port: ['40', '--without', 'store port stays open', '--only', 'only the keeper is frozen'],
  // A Redis that resumes just after it was deposed serves stale data while it still holds the virtual IP. About one
  // freeze in five ends in that window.
  virtualIp: ['40', '--virtual-ip', '--without', 'steps down keeps its virtual IP', '--only', 'Redis is frozen'],
} as const;

export interface StoreFaultsOptions {
  readonly without?: string;
  readonly only: string;
  readonly keep?: true;
  readonly troupe?: true;
  readonly virtualIp?: true;
}

const command = new Command('npm run check -- store')
  .description('Inject faults into the Redis primary of three machines, and check for lost writes and stale reads')
  .argument('[faults]', 'Number of faults', faultCount, 24)
  .option('--without <text>', 'Apply the failover mutation whose name contains this text; the check must detect it')
  .option('--only <text>', 'Inject only the faults whose name contains this text', '')
  .option('--virtual-ip', "Use one Ethernet and a virtual IP, instead of a cloud's network and the leased port")
  .option('--troupe', 'Also run hosts and a gateway, and write ConfigMaps through them')
  .option('--keep', 'Keep logs and data after the run')
  .parse();

// Any remaining processes are killed with the PID namespace.
process.exit(process.env[INSIDE] ? await inside(process.env[INSIDE]) : await outside());

async function inside(binaries: string): Promise<number> {
  const [redis = '', etcd = '', nats = ''] = binaries.split(' ');
  const hasPassed = await faultsOfStore({
    ...command.opts<StoreFaultsOptions>(),
    faults: command.processedArgs[0],
    redis,
    etcd,
    nats,
  });
  return hasPassed ? 0 : 1;
}

async function outside(): Promise<number> {
  const binaries = [
    await server('redis-server'),
    await server('etcd', 'etcd-server'),
    await server('nats-server'),
  ].join(' ');
  const code = await inNamespaces(binaries, process.argv.slice(2));
  const { without, only, virtualIp } = command.opts<StoreFaultsOptions>();
  // Also run a mutation, because a check that detects nothing would pass too.
  return code === 0 && without === undefined && only === ''
    ? inNamespaces(binaries, WITHOUT_A_RULE[virtualIp ? 'virtualIp' : 'port'])
    : code;
}

function inNamespaces(binaries: string, words: readonly string[]): Promise<number> {
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const child = spawn('unshare', [...namespaces, process.execPath, process.argv[1]!, ...words], {
    env: { ...process.env, [INSIDE]: binaries },
    stdio: 'inherit',
  });
  return new Promise((resolve) => child.on('exit', (code) => resolve(code ?? 1)));
}

async function server(program: string, packageName = program): Promise<string> {
  const found = await ensureServer(program, path.join(buildFolder, program), progress, packageName);
  if (found.kind === 'absent') throw new Error(found.reason);
  return found.binary;
}

function faultCount(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > 10_000)
    throw new InvalidArgumentError('Expected an integer from 1 to 10000.');
  return count;
}
