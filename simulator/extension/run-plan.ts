/** Runs one plan in a new simulated world. */
import type { Extension } from '../../sdk/definitions/extension.js';
import { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { World } from '../world/world.js';
import { describeError, type Finding, FindingError, SetupError } from './findings/finding.js';
import { isAllowed } from './findings/run-context.js';
import { Story, type StoryLine } from './findings/story.js';
import type { Plan } from './plan/plan.js';
import { ExtensionProcesses } from './process/extension-processes.js';
import { SkippableClock } from './process/skippable-clock.js';
import { inScope, loadInScope, type UserScope } from './process/user-scope.js';
import { type Observations, Scenario } from './scenario.js';
import { AdminClient } from './workload/admin-client.js';
import { installExtension } from './workload/install-extension.js';
import { Workload } from './workload/workload.js';

export interface RunPorts {
  /** Evaluates the user's file again. */
  readonly load: () => Promise<Extension>;
  /** These three tell another thread how far the run has come, in case the user's code never returns. */
  readonly onStep: () => void;
  readonly onActivity: (text: string) => void;
  readonly onLine: (line: StoryLine) => void;
}

export interface RunResult {
  readonly finding: Finding | undefined;
  readonly story: readonly StoryLine[];
  /** A hash of every request and commit, with its time. */
  readonly digest: string;
  readonly observed: Observations;
  /** How many of the plan's steps have begun. */
  readonly steps: number;
  readonly faults: number;
  /** Set if the API server rejected all of the plan's objects. */
  readonly rejection: string | undefined;
}

/** `control` is what control runs have observed. Throws SetupError, or another error if the simulator itself fails. */
export function runPlan(
  seed: number,
  plan: Plan,
  ports: RunPorts,
  control: Partial<Observations> = {},
): Promise<RunResult> {
  return new PlanRun(new World(seed), ports).run(plan, control);
}

class PlanRun {
  readonly #story: Story;
  /** Real I/O, during which the world stands still. */
  readonly #realWork: (() => Promise<void>)[] = [];
  #isStepping = false;

  constructor(
    private readonly world: World,
    private readonly ports: RunPorts,
  ) {
    this.#story = new Story(world, ports.onLine);
    world.beforeStep = ports.onStep;
  }

  async run(plan: Plan, control: Partial<Observations>): Promise<RunResult> {
    const { world } = this;
    const parts = await this.#assemble();
    const { cluster, client, processes, workload } = parts;
    const scenario = new Scenario(parts, control);
    await this.#simulate(async () => {
      await cluster.start();
      await installExtension(parts, client, plan);
      await processes.start();
      await scenario.perform(plan);
    });
    if (world.failure && !(world.failure instanceof FindingError)) throw world.failure;
    return {
      finding: world.failure?.finding,
      story: [...this.#story.lines],
      digest: world.trace.digest(),
      observed: { siblings: scenario.siblings, changes: scenario.changes },
      steps: scenario.steps,
      faults: processes.faults.count,
      rejection: scenario.hasReached ? undefined : workload.rejection,
    };
  }

  async #assemble() {
    const { world, ports } = this;
    const story = this.#story;
    let extension: Extension | undefined;
    const report = (finding: Finding) => {
      if (!extension || !isAllowed(extension, finding.type)) world.fail(new FindingError(finding));
    };
    const log = (text: string) => story.add('test', `logs: ${text}`, true);
    const pauseFor = <T>(work: Promise<T>) => {
      work.catch(() => {}); // It is awaited only after the current step.
      return this.#isStepping ? this.#pauseFor(() => work) : work;
    };
    const testScope = {
      clock: new SkippableClock(world.life('test').clock),
      random: world.random('test'),
      log,
      report,
      pauseFor,
    };
    ports.onActivity("the file's top level");
    extension = await loadInScope(testScope, ports.load);
    const cluster: SimulatedCluster = new SimulatedCluster(world, (to, review) => processes.review(to, review));
    const run = { extension, world, cluster, story, report, pauseFor, testScope, onActivity: ports.onActivity };
    const fake = await createFake(extension, testScope);
    const load = (scope: UserScope) => this.#pauseFor(() => loadInScope(scope, ports.load));
    const processes: ExtensionProcesses = new ExtensionProcesses({ ...run, fake, load });
    const client = new AdminClient(run);
    return { ...run, fake, processes, client, workload: new Workload(run, client, processes.writes) };
  }

  /** Calls `start` between two steps, and delivers its outcome in a step of its own. */
  #pauseFor<T>(start: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#realWork.push(async () => {
        const work = start();
        await work.catch(() => {});
        this.world.nature.clock.after(0, () => void work.then(resolve, reject));
      });
    });
  }

  async #simulate(main: () => Promise<void>): Promise<void> {
    const { world } = this;
    let isOver = false;
    const crash = (error: unknown) => {
      const message = `A promise was rejected and nothing handles it, so the process exits: ${describeError(error)}`;
      world.fail(new FindingError({ type: 'crash', message }));
    };
    process.on('unhandledRejection', crash);
    try {
      world.nature.clock.after(0, () => {
        main().then(
          () => (isOver = true),
          (error: Error) => world.fail(error),
        );
      });
      while (!isOver && !world.failure) {
        this.#isStepping = true;
        await world.run(() => isOver || this.#realWork.length > 0);
        this.#isStepping = false;
        const waiting = this.#realWork.splice(0);
        if (!isOver && waiting.length === 0) world.broken('the simulation makes progress', 'nothing is left to do');
        for (const finish of waiting) await finish();
      }
    } finally {
      process.off('unhandledRejection', crash);
    }
  }
}

async function createFake({ external, test }: Extension, scope: UserScope): Promise<unknown> {
  if (external && !test?.fake)
    throw new SetupError('the extension has an external system: add test.fake, which returns a fake of its client');
  try {
    return await inScope(scope, () => test?.fake?.());
  } catch (error) {
    throw new SetupError(`test.fake failed: ${describeError(error)}`);
  }
}
