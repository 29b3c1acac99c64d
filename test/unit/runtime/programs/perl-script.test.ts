import { globSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { MOUNTING } from '../../../../cli/commands/node-container/engine-machine.js';
import { sources as snapshots } from '../../../../features/backups/snapshot/perl/sources.mjs';
import { snapshotScript } from '../../../../features/backups/snapshot/scripts.js';
import { sources as monitor } from '../../../../fleet/supervisor/monitor/perl/sources.mjs';
import { sources as cgroups } from '../../../../node-agent/cgroups/perl/sources.mjs';
import { holderScript } from '../../../../node-agent/dns/standby/call-holder.js';
import { sources as holder } from '../../../../node-agent/dns/standby/perl/sources.mjs';
import { sources as network } from '../../../../node-agent/network/perl/sources.mjs';
import { perlArguments } from '../../../../runtime/programs/perl-script.js';
import { runProgram, runProgramSync } from '../../../../runtime/programs/run-program.js';
import { onLinux } from '../../../harness/skip-if.js';
import { root } from '../../../harness/source-rules.js';

/** The common beginnings of other scripts. */
const PRELUDES = ['system-calls.pl', 'pass-sockets.pl'];

function assemble<Name extends string>(sources: Record<Name, string>, scriptOf: (name: Name) => string) {
  const names = (Object.keys(sources) as Name[]).filter((name) => !PRELUDES.includes(name));
  return Object.fromEntries(names.map((name) => [name, scriptOf(name)]));
}

const files = {
  ...network,
  ...cgroups,
  ...monitor,
  ...assemble(snapshots, snapshotScript),
  ...assemble(holder, holderScript),
};

for (const [name, source] of Object.entries({ ...files, 'engine-machine.ts': MOUNTING }))
  onLinux(`${name} compiles without a warning, and names only system calls of the table`, (t) => {
    for (const architecture of ['x64', 'arm64']) {
      const args = perlArguments(source, [], architecture);
      t.is(runProgramSync('perl', ['-wc', ...args], { env: { PATH: process.env['PATH'] } }).stderr, '-e syntax OK\n');
      const table = args[1]!.slice(0, -source.length);
      for (const [, key, argument] of source.matchAll(/\$SYS\{(\w+)\}|\bcall\('(\w+)'/g))
        t.regex(table, new RegExp(`\\b${key ?? argument} => \\d`));
    }
  });

test('every Perl file of the product is compiled here', (t) => {
  const found = globSync('{cli,features,fleet,node-agent,runtime,server}/**/*.pl', { cwd: root });
  t.deepEqual(found.map((file) => path.basename(file)).sort(), [...Object.keys(files), ...PRELUDES].sort());
});

test('a script with system calls is refused on an unknown architecture, and others run', (t) => {
  t.throws(() => perlArguments(MOUNTING, [], 'riscv64'), { message: 'the riscv64 architecture is not supported' });
  t.deepEqual(perlArguments('exit', [], 'riscv64'), ['-e', 'exit', '--']);
});

onLinux("a script gets this machine's system calls, its arguments as text, and its own line numbers", async (t) => {
  const source = 'my $time = "\\0" x 16;\nprint syscall($SYS{clock_gettime}, 1, $time), " @ARGV ", __LINE__';
  t.is(await runProgram('perl', perlArguments(source, ['-v', 'a'])), '0 -v a 2');
});
