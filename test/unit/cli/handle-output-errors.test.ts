import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import test from 'ava';

test("a node container's agent survives closing the link on its standard streams, so that it can stop in order", (t) => {
  const module = new URL('../../../cli/handle-output-errors.js', import.meta.url);
  const script = `import { Duplex } from 'node:stream';
    (await import('${module.href}')).handleOutputErrors('node-container');
    Duplex.from({ readable: process.stdin, writable: process.stdout }).on('error', () => {}).destroy();`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  t.is(status, 0, stderr);
});

(existsSync('/dev/full') ? test : test.skip)('output to a full disk fails with one line (needs /dev/full)', (t) => {
  const module = new URL('../../../cli/handle-output-errors.js', import.meta.url);
  const script = `(await import('${module.href}')).handleOutputErrors('backup'); process.stdout.write('dump');`;
  const full = openSync('/dev/full', 'w');
  t.teardown(() => closeSync(full));
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', full, 'pipe'],
    encoding: 'utf8',
  });
  t.is(status, 1);
  t.regex(stderr, /^troupe: failed to write the output \(ENOSPC.*\n$/);
});
