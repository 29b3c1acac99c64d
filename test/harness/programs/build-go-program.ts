/** Builds every Go program that tests and benchmarks run. The first build of a large one takes minutes. */
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../../server/process/progress.js';
import { cachedDirectory } from '../platforms/debian-root.js';
import { root } from '../source-rules.js';
import {
  goModulePath,
  goModuleSource,
  goModuleVersion,
  kubernetesReplacements,
  runGo,
  SHARED_MODULE,
  SHARED_TOOLCHAIN,
  withVersion,
} from './go-modules.js';

/** The compiler is faster if it rarely collects garbage. */
const RARE_COLLECTIONS = { GOGC: 'off', GOMEMLIMIT: '3GiB' };
const SHARED_ENVIRONMENT = { ...SHARED_TOOLCHAIN, ...RARE_COLLECTIONS };
/** Only the standard library is optimized, because the builds take much longer than the programs run. */
const SHARED_FLAGS = ['-trimpath', '-gcflags=all=-N -l -dwarf=false', '-gcflags=std=-dwarf=false'];

type Steps = Pick<Progress, 'step'>;

interface Linking {
  /** Builds the package's tests instead. */
  readonly isTest?: boolean;
  /** String variables that the linker sets, by their qualified names. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** A program of a published module. It is built once for all checkouts. */
export interface GoProgram extends Linking {
  /** A module that go.mod in this directory requires, or `PATH@VERSION` for one that needs its own libraries. */
  readonly module: string;
  /** Builds `PATH@VERSION` with the shared libraries. The few that it needs newer change for no other program. */
  readonly sharesLibraries?: boolean;
  /** The main package's directory in the module. */
  readonly directory?: string;
  /** The text of a main package, for a module that is published without one. It may import internal packages. */
  readonly launcher?: string;
  /** Flags of `go mod edit`. */
  readonly edits?: readonly string[];
}

/** A program of a module on disk, or of one that it requires. Go builds it again if it has changed. */
export interface LocalGoProgram extends Linking {
  /** The executable's path below `build/`. */
  readonly name: string;
  /** The directory of go.mod, relative to the checkout. It needs no go.sum, and is not changed. */
  readonly from: string;
  /** The main package, if it is not that directory. */
  readonly main?: string;
  /** Compiles like a published program, without optimizing. For a program that runs only briefly. */
  readonly isUnoptimized?: boolean;
  /**
   * Uses Kubernetes' own version of every library that Kubernetes has, except for the listed ones. Programs then share
   * the compiled libraries in Go's build cache, which saves several minutes each.
   */
  readonly kubernetesLibraries?: { readonly except: readonly string[] };
}

/** Returns the path of the static executable. Rejects without Go. */
export const buildGoProgram = (
  program: GoProgram | LocalGoProgram,
  progress: Steps = new Progress(),
): Promise<string> =>
  'from' in program
    ? progress.step(`Building ${program.name}`, () => buildLocal(program))
    : buildPublished(program, progress);

function buildCommand({ isTest, variables = {} }: Linking, output: string): string[] {
  const stamps = Object.entries(variables).map(([name, value]) => ` -X ${name}=${value}`);
  const verb = isTest ? ['test', '-c', '-vet=off'] : ['build'];
  return [...verb, '-mod=mod', '-buildvcs=false', `-ldflags=-s -w${stamps.join('')}`, '-o', output];
}

async function buildLocal(program: LocalGoProgram): Promise<string> {
  const { name, from, main = '.', kubernetesLibraries, isUnoptimized } = program;
  const executable = path.join(root, 'build', name);
  const moduleFile = `${executable}.mod`;
  const cwd = path.resolve(root, from);
  mkdirSync(path.dirname(executable), { recursive: true });
  copyFileSync(path.join(cwd, 'go.mod'), moduleFile);
  // With checksums, Go builds from its cache without a network.
  if (existsSync(path.join(cwd, 'go.sum'))) copyFileSync(path.join(cwd, 'go.sum'), `${executable}.sum`);
  if (kubernetesLibraries)
    await runGo(cwd, ['mod', 'edit', ...(await kubernetesReplacements(kubernetesLibraries.except)), moduleFile]);
  const command = [...buildCommand(program, executable), `-modfile=${moduleFile}`];
  if (isUnoptimized) await runGo(cwd, [...command, ...SHARED_FLAGS, main], RARE_COLLECTIONS);
  else await runGo(cwd, [...command, main]);
  return executable;
}

async function buildPublished(program: GoProgram, progress: Steps): Promise<string> {
  const { module, directory = '', launcher, edits = [] } = program;
  const main = path.join(goModulePath(module), directory);
  const key = createHash('sha256').update(JSON.stringify([program, goModuleVersion(module)]));
  const build = async (into: string): Promise<void> => {
    const go = (...args: readonly string[]): Promise<string> => runGo(into, args, SHARED_ENVIRONMENT);
    const hasOwn = module.includes('@') && !program.sharesLibraries;
    const own = hasOwn && readFileSync(path.join(await goModuleSource(module), 'go.mod'), 'utf8');
    writeFileSync(path.join(into, 'go.mod'), own || SHARED_MODULE);
    await go('mod', 'edit', `-module=${goModulePath(module)}/launcher`, `-require=${withVersion(module)}`, ...edits);
    if (launcher) writeFileSync(path.join(into, 'main.go'), launcher);
    await go(...buildCommand(program, 'program'), ...SHARED_FLAGS, launcher ? '.' : main);
  };
  const cached = await cachedDirectory(`go-${path.basename(main)}-${key.digest('hex').slice(0, 12)}`, (into) =>
    progress.step(`Building ${main}`, () => build(into)),
  );
  return path.join(cached, 'program');
}
