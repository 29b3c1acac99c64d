import test from 'ava';
import { importsOf, servedPathOf, type SourceFile, sourceFiles, withoutComments } from '../harness/source-rules.js';

const COMMANDS = /^(cli|compose|fleet)\//;
const EXCEPTIONS_MAX = 10;

/** The files that may sleep by themselves instead of calling `waitFor`, and why. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'compose/deploy/watched-objects.ts': 'it wakes at the next event of a watch, and its timer only bounds that',
  'fleet/failover/failover-manager.ts': 'a control loop without a goal, in which each step chooses the next pause',
  'fleet/rollout/rollout-watch.ts': "a server's watch, which pauses only before it reconnects",
  'fleet/supervisor/control-plane-watch.ts': "a server's long poll, with a back-off for each address",
  'fleet/supervisor/fleet-machine.ts': "the supervisor's watches and checks, which run as long as the machine",
  'fleet/supervisor/lease-watchdog.ts': 'a watchdog that is idle while the node has no pod lease',
  'fleet/supervisor/update-stream.ts': "a server's stream, which pauses only before it reconnects",
};

/** A timer that calls `resolve`, or that a new promise starts on the same line. */
const PROMISED_TIMER = /new Promise.*\b(setTimeout|after)\(|\bsetTimeout\(resolve,/;
const SLEEP = /(?<![\w#])(sleep|pause)\((?!\))/;
const LOOP = /^\s*(for|while|do)\b/;

/** Relies on the formatter: a line is in a loop if it, or one of the lines that enclose it, starts one. */
function isInLoop(lines: readonly string[], index: number): boolean {
  let depth = Infinity;
  for (const line of lines.slice(0, index + 1).toReversed()) {
    const indentation = line.search(/\S/);
    // The head of a long loop ends with a line of its own.
    if (indentation < 0 || indentation >= depth || /^\s*\)/.test(line)) continue;
    if (LOOP.test(line)) return true;
    depth = indentation;
  }
  return false;
}

function sleeps({ text }: Pick<SourceFile, 'text'>): boolean {
  const lines = withoutComments(text).split('\n');
  return (
    importsOf(text).some((target) => /^(node:)?timers\/promises$/.test(target)) ||
    lines.some((line, index) => PROMISED_TIMER.test(line) || (SLEEP.test(line) && isInLoop(lines, index)))
  );
}

test('commands, stacks and fleets wait with waitFor, apart from a few files that have a reason', (t) => {
  const files = sourceFiles().filter(({ name }) => COMMANDS.test(servedPathOf(name)));
  const sleeping = files.filter(sleeps).map(({ name }) => name);
  t.deepEqual(sleeping.sort(), Object.keys(EXCEPTIONS).sort());
  t.true(sleeping.length <= EXCEPTIONS_MAX);
});

test('each way to sleep in a loop is detected, but not a single delay or a deadline', (t) => {
  const refused = [
    "import { setTimeout as nap } from 'node:timers/promises';",
    'await new Promise((resolve) => setTimeout(resolve, 5));',
    'await new Promise<void>((done) => clock.after(5, done));',
    'for (; ; await sleep(clock, 5)) {}',
    'do await sleep(clock, 5);\nwhile (isPending());',
    'while (isPending()) {\n  if (isSlow) {\n    check();\n\n    await sleep(clock, 5);\n  }\n}',
    'for (\n  let tries = 0;\n  ;\n  tries++\n) {\n  await ports.pause(5);\n}',
  ];
  const allowed = [
    'for (const node of nodes) {\n  stop(node);\n}\nawait sleep(clock, 5);',
    'for (const socket of sockets) socket.pause();',
    'const deadline = setTimeout(() => done.abort(), 5);',
  ];
  t.deepEqual(
    [...refused, ...allowed].filter((text) => sleeps({ text })),
    refused,
  );
});
