/** Runs Jobs on a full control plane in virtual time. There is no node: the test decides how each pod exits. */
import { formatTime } from '../../../../../../schemas/meta/time.js';
import { ApiStage } from '../../../../../harness/stage/api-stage.js';

const PODS = '/api/v1/namespaces/default/pods';
const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const INDEX = 'batch.kubernetes.io/job-completion-index';
const MERGE = { 'content-type': 'application/merge-patch+json' };
const STEPS_MAX = 2_000;

/**
 * Returns the exit code of a container, given its completion index and how many containers of that index have exited
 * before. Undefined keeps the container running.
 */
export type ExitCodes = (index: number, before: number) => number | undefined;

export class JobStage {
  readonly #ended = new Map<number, number>();

  private constructor(
    readonly api: ApiStage,
    public ends: ExitCodes,
  ) {}

  static async start(t: { teardown(end: () => void): void }, ends: ExitCodes, ...more: readonly string[]) {
    const api = await ApiStage.start(t, { controllers: ['job-controller', ...more] });
    await api.ok('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
    return new JobStage(api, ends);
  }

  get #now(): string {
    return formatTime(this.api.stage.clock.now());
  }

  create(spec: object, pod: object = {}) {
    const template = podTemplate(pod);
    return this.api.ok('POST', JOBS, { metadata: { name: 'sum' }, spec: { template, ...spec } });
  }

  job(name = 'sum') {
    return this.api.ok('GET', `${JOBS}/${name}`);
  }

  patch(patch: object) {
    return this.api.ok('PATCH', `${JOBS}/sum`, patch, MERGE);
  }

  async pods(): Promise<any[]> {
    return (await this.api.ok('GET', PODS)).items;
  }

  patchPod(name: string, patch: object, subresource = '') {
    return this.api.ok('PATCH', `${PODS}/${name}${subresource}`, patch, MERGE);
  }

  evict(name: string) {
    return this.api.ok('POST', `${PODS}/${name}/eviction`, { metadata: { name } });
  }

  /** Advances time until the condition holds. */
  async until(holds: () => Promise<boolean>, stepMs = 200): Promise<void> {
    for (let i = 0; !(await holds()); i++) {
      if (i > STEPS_MAX) throw new Error(`never: ${holds.toString()}`);
      for (const pod of await this.pods()) await this.#work(pod);
      for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
      await this.api.stage.clock.advance(stepMs);
    }
  }

  async #work({ metadata, spec, status }: any): Promise<void> {
    const { name, deletionTimestamp, annotations } = metadata;
    const isOver = ['Succeeded', 'Failed'].includes(status.phase);
    if (deletionTimestamp && isOver) {
      await this.api.request('DELETE', `${PODS}/${name}`, { gracePeriodSeconds: 0 });
    } else if (deletionTimestamp) await this.#report(name, 'Failed', this.#exit(137));
    else if (status.phase === 'Pending') await this.#report(name, 'Running', { state: { running: {} } });
    else if (!isOver) await this.#end(name, spec, status, Number(annotations?.[INDEX] ?? -1));
  }

  async #end(name: string, { restartPolicy }: any, status: any, index: number): Promise<void> {
    const before = this.#ended.get(index) ?? 0;
    const code = this.ends(index, before);
    if (code === undefined) return;
    this.#ended.set(index, before + 1);
    if (code === 0 || restartPolicy === 'Never')
      return this.#report(name, code ? 'Failed' : 'Succeeded', this.#exit(code));
    const restartCount = status.containerStatuses[0].restartCount + 1;
    const lastState = this.#exit(code).state;
    await this.#report(name, 'Running', { restartCount, lastState, state: { running: {} } });
  }

  #exit(exitCode: number) {
    return { state: { terminated: { exitCode, finishedAt: this.#now } } };
  }

  async #report(name: string, phase: string, container: object): Promise<void> {
    const ready = { type: 'Ready', status: phase === 'Running' ? 'True' : 'False', lastTransitionTime: this.#now };
    const { conditions = [] } = (await this.api.ok('GET', `${PODS}/${name}`)).status;
    const others = conditions.filter(({ type }: any) => type !== 'Ready');
    const main = { name: 'main', image: 'x', imageID: '', ready: phase === 'Running', restartCount: 0, ...container };
    const status = { phase, conditions: [...others, ready], containerStatuses: [main] };
    await this.patchPod(name, { status }, '/status');
  }
}

export const podTemplate = (pod: object = {}) => ({
  spec: { nodeName: 'n', restartPolicy: 'Never', containers: [{ name: 'main', image: 'x' }], ...pod },
});
