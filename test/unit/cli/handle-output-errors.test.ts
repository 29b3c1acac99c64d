import { spawnSync } from 'node:child_process';
import test from 'ava';

test("a node container's agent survives closing the link on its standard streams, so that it can stop in order", (t) => {
  const module = new URL('../../../cli/handle-output-errors.js', import.meta.url);
  const script = `import { Duplex } from 'node:stream';
    (await import('${module.href}')).handleOutputErrors('node-container');
    Duplex.from({ readable: process.stdin, writable: process.stdout }).on('error', () => {}).destroy();`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  t.is(status, 0, stderr);
});
