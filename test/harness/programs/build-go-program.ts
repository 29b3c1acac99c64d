/** Builds large third-party programs from their Go modules, once for all checkouts. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../server/process/progress.js';
import { cachedDirectory } from '../platforms/debian-root.js';
import { root } from '../source-rules.js';

const SHARED_MODULE = readFileSync(path.join(root, 'test/harness/programs/go.mod'), 'utf8');
/** Go downloads this toolchain if it is not the installed one. The compiler is faster if it rarely collects garbage. */
const ENVIRONMENT = { GOTOOLCHAIN: 'go1.27.3', CGO_ENABLED: '0', GOGC: 'off', GOMEMLIMIT: '3GiB' };
/** Only the standard library is optimized, because the builds take much longer than the programs run. */
const FLAGS = ['-mod=mod', '-trimpath', '-gcflags=all=-N -l -dwarf=false', '-gcflags=std=-dwarf=false'];

export interface GoProgram {
  /** A module that go.mod in this directory requires, or `PATH@VERSION` for one that needs its own libraries. */
  readonly module: string;
  /** Builds `PATH@VERSION` with the shared libraries. The few that it needs newer change for no other program. */
  readonly sharesLibraries?: boolean;
  /** The main package's directory in the module. */
  readonly directory?: string;
  /** The text of a main package, for a module that is published without one. It may import internal packages. */
  readonly launcher?: string;
  /** Builds the package's tests instead. */
  readonly isTest?: boolean;
  /** String variables that the linker sets, by their qualified names. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Flags of `go mod edit`. */
  readonly edits?: readonly string[];
}

async function go(cwd: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, ...ENVIRONMENT };
  return (await promisify(execFile)('go', args, { cwd, env, maxBuffer: 2 ** 24 })).stdout;
}

export function goModuleVersion(module: string): string {
  const line = SHARED_MODULE.split('\n').find((one) => one.startsWith(`\t${module} v`));
  const version = module.split('@')[1] ?? line?.split(' ')[1];
  if (version === undefined) throw new Error(`test/harness/programs/go.mod does not require ${module}`);
  return version;
}

const pathOf = (module: string): string => module.split('@')[0]!;
const withVersion = (module: string): string => `${pathOf(module)}@${goModuleVersion(module)}`;

/** Downloads a module, and returns its read-only directory. */
export const goModuleSource = async (module: string): Promise<string> =>
  JSON.parse(await go(root, 'mod', 'download', '-json', withVersion(module))).Dir;

/** Returns the path of the static executable. */
export async function buildGoProgram(program: GoProgram, progress: Progress): Promise<string> {
  const { module, directory = '', launcher, isTest, variables = {}, edits = [] } = program;
  const main = path.join(pathOf(module), directory);
  const key = createHash('sha256').update(JSON.stringify([program, goModuleVersion(module)]));
  const build = async (into: string): Promise<void> => {
    const hasOwn = module.includes('@') && !program.sharesLibraries;
    const own = hasOwn && readFileSync(path.join(await goModuleSource(module), 'go.mod'), 'utf8');
    writeFileSync(path.join(into, 'go.mod'), own || SHARED_MODULE);
    await go(into, 'mod', 'edit', `-module=${pathOf(module)}/launcher`, `-require=${withVersion(module)}`, ...edits);
    if (launcher) writeFileSync(path.join(into, 'main.go'), launcher);
    const stamps = Object.entries(variables).map(([name, value]) => ` -X ${name}=${value}`);
    const verb = isTest ? ['test', '-c', '-vet=off'] : ['build'];
    await go(into, ...verb, ...FLAGS, `-ldflags=-s -w${stamps.join('')}`, '-o', 'program', launcher ? '.' : main);
  };
  const cached = await cachedDirectory(`go-${path.basename(main)}-${key.digest('hex').slice(0, 12)}`, (into) =>
    progress.step(`Building ${main}`, () => build(into)),
  );
  return path.join(cached, 'program');
}
