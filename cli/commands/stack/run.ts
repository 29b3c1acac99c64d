/** `troupe stack run`. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { constants } from 'node:os';
import { pipeline } from 'node:stream/promises';
import type { Plan } from '../../../compose/deploy/plan.js';
import type { StackApi } from '../../../compose/deploy/stack-api.js';
import { splitShellWords } from '../../../compose/load/text/shell-words.js';
import { oneOffObjects } from '../../../compose/operate/one-off-objects.js';
import { OneOffPod, refuseFederatedRun } from '../../../compose/operate/one-off-pod.js';
import { narrowPlan, withDependencies } from '../../../compose/operate/select-services.js';
import { connectTerminal, rawOutputs } from '../../cluster/exec-in-pod.js';
import { deployProject } from './deploy.js';
import { type ProcessFlags, wantsTerminal } from './exec.js';
import { loadStack } from './load.js';
import { checkServices, reporter, reportingFailure, withApi } from './stack-session.js';

interface RunFlags extends ProcessFlags {
  readonly rm: boolean;
  readonly deps: boolean;
  readonly push: boolean;
  readonly yes: boolean;
  readonly entrypoint?: string;
  readonly timeout: number;
}

type OneOffObjects = ReturnType<typeof oneOffObjects>;

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** npm and `timeout` forward a signal that the whole process group has already received. */
const REPEAT_MS = 1_000;

/** Sets the exit code to the container's. */
export const run = (service: string, words: readonly string[], flags: RunFlags): Promise<void> =>
  reportingFailure(async () => {
    if (/^\d+$|:/.test(flags.projectName ?? '')) throw new Error('-p names the stack; run publishes no ports');
    const split = flags.entrypoint === undefined ? undefined : splitShellWords(flags.entrypoint);
    if (flags.entrypoint !== undefined && (!split || split.operator))
      throw new Error('--entrypoint must be a program and its arguments, with balanced quotes');
    const loaded = await loadStack(undefined, { ...flags, services: [service] });
    const { project } = loaded;
    checkServices(project.name, [service], Object.keys(project.services));
    await withApi(project.name, flags, (api) => refuseFederatedRun(api, service));
    const needed = flags.deps ? withDependencies(project, [service]) : [service];
    const command = words[0] === '--' ? words.slice(1) : words;
    const oneOff = {
      ...flags,
      service,
      command,
      entrypoint: split?.words,
      tty: wantsTerminal(flags),
      id: randomUUID().slice(0, 8),
    };
    let objects: OneOffObjects | undefined;
    const narrow = (plan: Plan) => {
      objects = oneOffObjects(project, plan, oneOff);
      return narrowPlan(plan, needed.slice(1), needed);
    };
    await deployProject(undefined, loaded, { ...flags, detach: false, dryRun: false, forceRecreate: false }, narrow);
    process.exitCode = await withApi(project.name, flags, (api) => runPod(api, objects!, flags));
  });

/** A signal stops and deletes the pod. A second one exits at once. */
async function runPod(api: StackApi, objects: OneOffObjects, flags: RunFlags): Promise<number> {
  using pod = new OneOffPod(api, objects.pod);
  const [interrupt, done] = [new AbortController(), new AbortController()];
  const interrupted = once(interrupt.signal, 'abort').then(() => interrupt.signal.reason as number);
  let firstSignalMs: number | undefined;
  const onSignal = (signal: NodeJS.Signals) => {
    const code = 128 + constants.signals[signal];
    if (performance.now() - (firstSignalMs ??= performance.now()) > REPEAT_MS) process.exit(code);
    interrupt.abort(code);
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  let isKept = false;
  try {
    await pod.create(objects.companions);
    const state = await Promise.race([pod.untilStarted(flags.timeout), interrupted]);
    if (typeof state === 'number') return state;
    // A lost connection must not kill a migration.
    isKept = true;
    const output = showOutput(api, pod, state === 'held', wantsTerminal(flags), done.signal);
    const exit = pod.exitCode().finally(() => (isKept = !flags.rm));
    return await Promise.race([Promise.all([exit, output]).then(([code]) => code), interrupted]);
  } finally {
    const removal = isKept && !interrupt.signal.aborted ? Promise.resolve() : pod.remove(flags.timeout);
    await removal.finally(() => done.abort());
  }
}

async function showOutput(
  api: StackApi,
  pod: OneOffPod,
  isHeld: boolean,
  tty: boolean,
  signal: AbortSignal,
): Promise<void> {
  if (isHeld) {
    const result = await connectTerminal(api.client, pod.path, { stdin: true, tty }, { signal });
    if (result === 0) return;
    throw new Error(`the output of pod ${pod.name} is incomplete, and it may still be running: ${result}`);
  }
  reporter.warn(
    'the node cannot attach before the start, so the output comes from the log, which holds only lines of text',
  );
  const ignored = tty ? {} : { stdout: undefined, stderr: undefined };
  // This fails if the container has already exited.
  const attached = connectTerminal(api.client, pod.path, { stdin: true, tty }, { signal, ...ignored }).catch(() => {});
  const { stdout, stderr } = rawOutputs();
  const logs = Object.entries({ Stdout: stdout, Stderr: stderr }).map(async ([stream, output]) => {
    const call = { query: { stream, follow: String(!tty) }, accept: '*/*' };
    await pipeline(await api.client.open('GET', `${pod.path}/log`, call), output, { end: false, signal });
  });
  await Promise.all([...logs, attached]);
}
