/** What the runs without faults have in common. Pure. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { StoryLine } from '../../../simulator/extension/findings/story.js';
import type { Write } from '../run/write-recorder.js';
import type { Scenario } from '../scenario/scenario.js';
import { findDifferences, type State } from './differences.js';
import { Masks, matchesRule } from './masks.js';
import { fieldsOf, isBelow } from './object-fields.js';
import { ObjectNames } from './object-names.js';
import { listDifferences } from './operator-finding.js';
import { learnRelations, type Relation } from './relations.js';

export interface LearnedStep {
  /** All objects at its end. */
  readonly objects: readonly KubeObject[];
  /** Until its last change. */
  readonly durationMs: number;
  /** The longest time between two of its changes. */
  readonly silenceMs: number;
  readonly hasCreated: boolean;
  /** The types whose watches have reported a change to the operator. */
  readonly watchedTypes: ReadonlySet<string>;
  /** The time after its last change, and the writes in it, which change only times. */
  readonly idle?: { readonly durationMs: number; readonly writes: readonly Write[] } | undefined;
}

export interface LearningRun {
  readonly steps: readonly LearnedStep[];
  readonly writes: readonly Write[];
  readonly refusals: readonly string[];
  readonly story?: readonly StoryLine[];
  /** The log line of a panic from which the operator has recovered. */
  readonly panic?: string | undefined;
}

/** They outlive their owners, and hold data. */
const ALWAYS_COMPARED = ['PersistentVolumeClaim'];

/** These differ between any two clusters. */
const isOfCluster = ({ kind, metadata: { name } }: KubeObject): boolean =>
  (kind === 'ConfigMap' && ['kube-root-ca.crt', 'cluster-info', 'extension-apiserver-authentication'].includes(name)) ||
  (['Service', 'Endpoints', 'EndpointSlice'].includes(kind) && name === 'kubernetes');

export class Baseline {
  readonly names: ObjectNames;
  readonly masks: Masks;
  /** By step. */
  readonly relations: readonly (readonly Relation[])[];
  /** The objects that Kubernetes' controllers derive from these follow from them. */
  readonly #kinds: ReadonlySet<string>;
  readonly #written: ReadonlySet<string>;

  /** Throws a one-line Error, followed by the objects, if the runs disagree about which exist. */
  constructor(
    readonly runs: readonly LearningRun[],
    private readonly scenario: Scenario,
  ) {
    const written = (run: LearningRun): KubeObject[] => run.writes.map(({ object }) => object);
    const applied = scenario.steps.flatMap(({ action }) => (action.kind === 'apply' ? action.objects : []));
    this.names = new ObjectNames(runs.map((run) => [...run.steps.flatMap(({ objects }) => objects), ...written(run)]));
    this.masks = new Masks(scenario.ignore);
    this.#kinds = new Set([...ALWAYS_COMPARED, ...[...applied, ...runs.flatMap(written)].map(({ kind }) => kind)]);
    this.#written = new Set(runs.flatMap(written).map((object) => this.names.idOf(object)));
    for (const index of scenario.steps.keys()) this.#learnStep(index);
    const courses = runs.map(({ steps }) => steps.map(({ objects }) => this.stateOf(objects)));
    this.relations = scenario.steps.map((_, step) => learnRelations(courses, step, this.masks));
  }

  /** `writes` are those of the same run, which may have written further kinds. */
  stateOf(objects: readonly KubeObject[], writes: readonly Write[] = []): State {
    const kinds = new Set([...this.#kinds, ...writes.map(({ object }) => object.kind)]);
    const isWritten = (object: KubeObject): boolean => this.#written.has(this.names.idOf(object));
    return Map.groupBy(
      objects.filter((object) => kinds.has(object.kind) && (!isOfCluster(object) || isWritten(object))),
      (object) => this.names.idOf(object),
    );
  }

  expectedAfter(step: number, writes: readonly Write[] = []): State {
    return this.stateOf(this.runs[0]!.steps[step]!.objects, writes);
  }

  longest(step: number, time: 'durationMs' | 'silenceMs'): number {
    return Math.max(...this.runs.map(({ steps }) => steps[step]![time]));
  }

  mostWrites(step: number): number {
    return Math.max(...this.runs.map(({ writes }) => writes.filter((write) => write.step === step).length));
  }

  /** Names an object that a run has created more often than any run without faults. */
  findExtraCreation(writes: readonly Write[]): string | undefined {
    const creationsIn = (all: readonly Write[]): Map<string, Write[]> =>
      Map.groupBy(
        all.filter(({ verb }) => verb === 'create'),
        ({ object }) => this.names.idOf(object),
      );
    const usual = this.runs.map((run) => creationsIn(run.writes));
    for (const [id, { length }] of creationsIn(writes)) {
      const most = Math.max(...usual.map((creations) => creations.get(id)?.length ?? 0));
      if (length > most && !this.masks.hidesPart(id, '')) return `it creates ${id} ${length} times instead of ${most}`;
    }
    return undefined;
  }

  /** Whether the operator keeps updating a time even without a fault. */
  get hasHeartbeat(): boolean {
    const countsOf = ({ writes }: LearningRun) =>
      Map.groupBy(
        writes.filter((it) => it.changesOnlyTimes),
        ({ step }) => step,
      );
    return this.runs.some((run) => [...countsOf(run).values()].some(({ length }) => length > 1));
  }

  /** Returns the indexes of the scenario's rules that match nothing. */
  findUnusedRules(): number[] {
    const all = this.runs[0]!.steps.flatMap(({ objects }) => objects);
    return this.scenario.ignore.flatMap((rule, i) => {
      const objects = all.filter((object) => matchesRule(rule, this.names.idOf(object)));
      return objects.some((object) => [...fieldsOf(object).keys()].some((path) => isBelow(path, rule.path))) ? [] : [i];
    });
  }

  #learnStep(step: number): void {
    const [first, ...others] = this.runs.map(({ steps }) => this.stateOf(steps[step]!.objects)) as [State, ...State[]];
    const disputed = others
      .map((other) => findDifferences(first, other, this.masks).filter(({ path }) => path === ''))
      .find(({ length }) => length > 0);
    if (disputed) {
      const fix = 'Add `until` or a longer `quiet` if the step had not ended, or `ignore` these';
      throw new Error(
        `two runs without faults have different objects after step ${step}. ${fix}:\n${listDifferences(disputed)}`,
      );
    }
    const byLabels = (a: KubeObject, b: KubeObject): number => labelsOf(a).localeCompare(labelsOf(b));
    for (const [id, siblings] of first) {
      if (this.masks.hidesPart(id, '')) continue;
      const sorted = [first, ...others].map((state) => state.get(id)!.toSorted(byLabels));
      for (const i of siblings.keys())
        this.masks.learn(
          id,
          sorted.map((objects) => fieldsOf(objects[i]!)),
        );
    }
  }
}

const labelsOf = (object: KubeObject): string =>
  [...fieldsOf(object)].filter(([path]) => isBelow(path, '.metadata.labels')).join();
