/** `npm start -- --demo`, and its cleanup by `npm run down -- --purge`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { findDocker } from '../../harness/cluster/images.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';
import { skipIf } from '../../harness/skip-if.js';

const program = fileURLToPath(new URL('../../../cli/main.js', import.meta.url));
const found = await findDocker();
const withDocker = skipIf(found.docker ? undefined : found.why, test.serial);

interface Who {
  readonly pod: string;
  readonly ip: string;
}

/** Runs the demo until `body` is done, then removes everything with `down`. */
async function duringDemo(
  t: ExecutionContext,
  runtime: 'docker' | 'simulated',
  body: (url: string, output: () => string, data: string) => Promise<void>,
): Promise<void> {
  const data = newDataDirectory();
  const child = spawn(
    process.execPath,
    [program, 'up', '--demo', '--runtime', runtime, '--data', data, '--api', '127.0.0.1:0'],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  let output = '';
  const url = new Promise<string>((resolve, reject) => {
    child.stderr.on('data', (bytes: Buffer) => {
      output += bytes.toString();
      const ready = /Open +(http:\S+)[\s\S]*Then try/.exec(output)?.[1];
      if (ready) resolve(ready);
    });
    child.on('close', () => reject(new Error(`the demo ended: ${output}`)));
  });
  url.catch(() => {});
  try {
    await body(await url, () => output, data);
  } finally {
    const ended = once(child, 'close');
    await runTroupe(['down', '--purge', '--yes', '--data', data]);
    await ended;
  }
  t.false(existsSync(data), 'down --purge deletes the data directory');
}

const whoAnswers = async (url: string): Promise<Who> =>
  (await (await fetch(new URL('/cgi-bin/who', url))).json()) as Who;

function untilClosed(url: string): Promise<boolean> {
  const isClosed = (): Promise<boolean> =>
    fetch(url, { method: 'HEAD' }).then(
      () => false,
      () => true,
    );
  return until(isClosed, (closed) => closed);
}

test.serial('with simulated pods, the page shows a notice and requests rotate among the pods', async (t) => {
  await duringDemo(t, 'simulated', async (url) => {
    const names = new Set<string>();
    for (let i = 0; i < 6; i++) names.add((await whoAnswers(url)).pod);
    t.is(names.size, 3);
    const page = await (await fetch(url)).text();
    t.regex(page, /This pod is simulated/);
    t.notRegex(page, /\{\{/);
  });
});

test.serial('a detached demo on a running cluster serves its page until the cluster stops', async (t) => {
  const data = newDataDirectory();
  t.teardown(() => runTroupe(['down', '--purge', '--yes', '--data', data]));
  const start = ['up', '--detach', '--runtime', 'simulated', '--api', '127.0.0.1:0', '--data', data];
  await runTroupe(start);
  const { stderr } = await runTroupe([...start, '--demo']);
  const [, url] = /Open +(http:\S+)/.exec(stderr)!;
  t.regex((await whoAnswers(url!)).pod, /^hello-/);
  await runTroupe(['down', '--data', data]);
  t.true(await untilClosed(url!));
});

test.serial('the demo leaves port 8080 to applications, and its own port closes with its Deployment', async (t) => {
  await duringDemo(t, 'simulated', async (url, _, data) => {
    t.not(new URL(url).port, '8080');
    await runTroupe(['k', 'delete', 'deployment', 'hello', '--data', data]);
    t.true(await untilClosed(url));
  });
});

withDocker(
  'with Docker, three containers respond in turn, one also at its pod IP, and all are removed afterwards',
  async (t) => {
    t.timeout(deadlineFor(90_000));
    const addresses = new Map<string, string>();
    await duringDemo(t, 'docker', async (url, output) => {
      for (let i = 0; i < 6; i++) {
        const { pod, ip } = await whoAnswers(url);
        addresses.set(pod, ip);
      }
      t.is(addresses.size, 3);
      const direct = /One pod +(http:\S+)/.exec(output())![1]!;
      const page = await (await fetch(direct)).text();
      t.true([...addresses.keys()].some((pod) => page.includes(`<span id="pod">${pod}</span> answered.`)));
    });
    const left = await found.docker!.listContainers({ all: true });
    const labels = left.map(({ Labels }) => Labels['io.kubernetes.pod.name']);
    t.deepEqual(
      labels.filter((name) => name !== undefined && addresses.has(name)),
      [],
    );
  },
);
