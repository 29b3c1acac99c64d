/** Which containers are started, killed and restarted for any sequence of events in a pod. */
import { killForFailedProbe, type ObservedContainer } from '../../../../../node-agent/pod/pod-observation.js';
import { type PodAction, planPod } from '../../../../../node-agent/pod/pod-plan.js';
import { isRestartingAll, roundOf } from '../../../../../node-agent/pod/restart-rounds.js';
import { runtimeLabels } from '../../../../../node-agent/pod/runtime-labels.js';
import type { ContainerState, Sandbox } from '../../../../../node-agent/containers/container-runtime.js';
import type { Container, Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor } from '../mechanism.js';

interface Happening {
  readonly kind: 'exit' | 'started' | 'unstarted' | 'dead' | 'image' | 'lost' | 'debug';
  readonly name: string;
  readonly code: number;
}

interface Question {
  readonly pod: Pod;
  readonly events: readonly Happening[];
}

const identity = { namespace: 'n', name: 'p', uid: 'u' };
const ROUNDS_MAX = 60;
const ERROR = 137;

/** A simulated pod. Each started container runs until an event affects it. */
class Life {
  readonly log: string[] = [];
  #pod: Pod;
  #sandbox: Sandbox | undefined;
  #hasEnded = false;
  #isToldAnew = false;
  readonly #containers = new Map<string, ObservedContainer>();
  readonly #doomed = new Map<string, ReturnType<typeof killForFailedProbe>>();
  /** IDs of the containers whose startup probe has passed. */
  readonly #begun = new Set<string>();

  constructor({ pod, events }: Question) {
    this.#pod = pod;
    this.#settle();
    for (const event of events) if (!this.#hasEnded && this.#happens(event)) this.#settle();
  }

  #settle(): void {
    const start = this.log.length;
    for (let round = 0; round < ROUNDS_MAX && !this.#hasEnded; round++) {
      const before = this.log.length;
      if (isRestartingAll(this.#pod, this.#seen) && !this.#isToldAnew) this.log.push('all begin anew');
      this.#isToldAnew = isRestartingAll(this.#pod, this.#seen);
      const plan = planPod(this.#pod, this.#seen, () => undefined);
      for (const action of plan.actions) this.#do(action);
      this.#hasEnded = plan.finished;
      if (plan.finished) this.#finish(start);
      if (this.log.length === before && plan.actions.length === 0) return;
    }
  }

  /** Drops the final kills: the kubelet reports only that these containers are stopping, while Troupe reports why. */
  #finish(start: number): void {
    while (this.log.length > start && this.log.at(-1)?.startsWith('kill ')) this.log.pop();
    this.log.push('finished');
  }

  get #seen() {
    const started = (name: string) => {
      const { startupProbe } = this.#named(name);
      return !startupProbe || this.#begun.has(this.#containers.get(name)?.current.id ?? '');
    };
    return {
      sandbox: this.#sandbox,
      volumesReady: true,
      containers: this.#containers,
      waiting: new Map(),
      killDecisions: this.#doomed,
      probes: { started, ready: () => true },
    };
  }

  #named(name: string): Container {
    const { containers, initContainers = [] } = this.#pod.spec;
    return [...initContainers, ...containers].find((one) => one.name === name) ?? { name };
  }

  #do(action: PodAction): void {
    if (action.kind === 'createSandbox') {
      const { attempt } = action;
      this.log.push(`sandbox ${attempt}`);
      this.#sandbox = { id: 's', pod: identity, attempt, running: true, ips: ['10.0.0.1'], createdAtMs: 0, labels: {} };
    }
    if (action.kind === 'kill') {
      const { name, decision } = action;
      if (this.#sandbox?.running && decision.message !== 'killing') this.log.push(`kill ${name}: ${decision.message}`);
      this.#doomed.set(name, decision);
      this.#change(name, { state: 'exited', exitCode: ERROR });
    }
    if (action.kind === 'start') this.#start(action);
  }

  #start({ container, containerKind, attempt }: PodAction & { kind: 'start' }): void {
    const { name, image = '' } = container;
    this.log.push(`start ${name}`);
    const labels = {
      [runtimeLabels.sandboxAttempt]: String(this.#sandbox!.attempt),
      [runtimeLabels.image]: image,
      [runtimeLabels.round]: String(roundOf(this.#pod, this.#seen)),
    };
    const id = `${name}-${attempt}`;
    const state = { state: 'running', createdAtMs: 0, image, imageId: image, labels } as const;
    this.#containers.set(name, { current: { id, pod: identity, name, kind: containerKind, attempt, ...state } });
  }

  #change(name: string, what: Partial<ContainerState>): void {
    const { current } = this.#containers.get(name)!;
    this.#containers.set(name, { current: { ...current, ...what } });
  }

  /** Returns false if the event is impossible in the current state. */
  #happens({ kind, name, code }: Happening): boolean {
    if (kind === 'lost') this.#sandbox = { ...this.#sandbox!, running: false };
    if (kind === 'debug') this.#add(name);
    const current = this.#containers.get(name)?.current;
    if (kind === 'lost' || kind === 'debug') return true;
    if (current?.state !== 'running' || !this.#isPossible(kind, current)) return false;
    if (kind === 'exit') this.#change(name, { state: 'exited', exitCode: code });
    if (kind === 'started') this.#begun.add(current.id);
    if (kind === 'dead') this.#doomed.set(name, killForFailedProbe(this.#pod, name, current.id, 'Liveness', undefined));
    if (kind === 'unstarted')
      this.#doomed.set(name, killForFailedProbe(this.#pod, name, current.id, 'Startup', undefined));
    if (kind === 'image') this.#correct(name);
    return true;
  }

  /** Liveness probes start only after the startup probe has passed. */
  #isPossible(kind: Happening['kind'], { name, id }: ContainerState): boolean {
    const { startupProbe, livenessProbe } = this.#named(name);
    const begins = startupProbe !== undefined && !this.#begun.has(id);
    if (kind === 'started' || kind === 'unstarted') return begins;
    if (kind === 'dead') return !begins && livenessProbe !== undefined;
    return kind !== 'image' || !begins;
  }

  #add(name: string): void {
    const { spec } = this.#pod;
    const ephemeralContainers = [...(spec.ephemeralContainers ?? []), { name, image: 'i' }];
    if (!spec.ephemeralContainers?.some((one) => one.name === name))
      this.#pod = { ...this.#pod, spec: { ...spec, ephemeralContainers } } as Pod;
  }

  #correct(name: string): void {
    const { spec } = this.#pod;
    const all = (containers: readonly Container[] = []) =>
      containers.map((one) => (one.name === name ? { ...one, image: `${one.image}x` } : one));
    const { containers, initContainers } = spec;
    this.#pod = { ...this.#pod, spec: { ...spec, containers: all(containers), initContainers: all(initContainers) } };
  }
}

/**
 * Cases in which the kubelet's behavior is accidental. For a container with its own restart policy `Never`, it depends
 * on whether there are init containers or other running containers. And restart rules see a lost sandbox as an exit
 * code.
 */
const isArbitrary = ({ containers }: Pod['spec'], { kind, name }: Happening): boolean =>
  containers.some(
    (one) =>
      (one.restartPolicy === 'Never' && (kind === 'lost' || (one.name === name && kind !== 'exit'))) ||
      (kind === 'lost' && one.restartPolicyRules !== undefined),
  );

const many = <T>(pick: Pick, least: number, most: number, one: (index: number) => T): T[] =>
  Array.from({ length: least + pick(most - least + 1) }, (_, i) => one(i));

const probe = { exec: { command: ['true'] } };
const EXITS = ['exit', 'exit', 'exit', 'exit', 'started', 'started', 'unstarted', 'dead', 'image'] as const;

/** `own` lists the container-level restart policies to choose from. */
function container(pick: Pick, name: string, own: readonly (string | undefined)[]): object {
  const restartPolicy = oneOf(pick, own);
  const exitCodes = { operator: oneOf(pick, ['In', 'NotIn']), values: [oneOf(pick, [1, 3])] };
  const action = oneOf(pick, ['Restart', 'RestartAllContainers']);
  const hasRule = restartPolicy && restartPolicy !== 'Always' && pick(3) === 0;
  const isSidecar = restartPolicy === 'Always' && name.startsWith('i');
  const hasProbes = isSidecar || name.startsWith('c');
  return {
    name,
    image: 'i',
    ...(restartPolicy && { restartPolicy }),
    ...(hasRule && { restartPolicyRules: [{ action, exitCodes }] }),
    ...(hasProbes && pick(3) === 0 && { startupProbe: probe }),
    ...(hasProbes && { livenessProbe: probe }),
  };
}

export const podSyncs: Mechanism<Question> = {
  name: 'pod-syncs',
  program: 'kubelet',
  cases: 6_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const initContainers = many(pick, 0, 3, (i) =>
      container(pick, `i${i}`, [undefined, undefined, 'Always', 'Always', 'Never', 'OnFailure']),
    );
    const containers = many(pick, 1, 3, (i) =>
      container(pick, `c${i}`, [undefined, undefined, undefined, 'Always', 'Never', 'OnFailure']),
    );
    const names = [...initContainers, ...containers].map((one) => (one as Container).name);
    const events = many(pick, 0, 9, (): Happening => {
      const kind = pick(12) === 0 ? 'lost' : pick(12) === 0 ? 'debug' : oneOf(pick, EXITS);
      return { kind, name: kind === 'debug' ? `e${pick(2)}` : oneOf(pick, names), code: oneOf(pick, [0, 0, 1, 3]) };
    });
    const restartPolicy = oneOf(pick, ['Always', 'OnFailure', 'Never']);
    const spec = { restartPolicy, initContainers, containers } as unknown as Pod['spec'];
    const pod = { metadata: { namespace: 'n', name: 'p', uid: 'u' }, spec } as unknown as Pod;
    return { pod, events: events.filter((event) => !isArbitrary(spec, event)) };
  },
  answer: (question) => new Life(question).log.join('\n'),
};
