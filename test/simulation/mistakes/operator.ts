/** The requests of an operator, and what the operator expects of the pods afterwards. */
import { requestOf } from '../../../simulator/cluster/request-of.js';
import { type FederationStory, pathOf } from '../federation/federation-story.js';
import { isRunning } from '../federation/member-workloads.js';
import { APP, type Application } from './applications.js';
import { DataAudit } from './data-audit.js';
import type { Topology } from './topology.js';

/** Long enough for pods to start or stop, and shorter than the delay of a removal. */
const MOMENT_MS = 8_000;

export class Operator {
  readonly audit: DataAudit;
  /** Of the application's main object. */
  readonly path: string;

  constructor(
    readonly story: FederationStory,
    readonly topology: Topology,
    readonly app: Application,
  ) {
    this.audit = new DataAudit(story);
    this.path = `${pathOf(app.kind)}/${APP}`;
  }

  /** Sends a request once, and returns whether it was accepted. */
  async attempt(method: 'PATCH' | 'DELETE', body: object, path = this.path): Promise<boolean> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const { status } = await this.story.hub.serving!.gateway!.server.handle(requestOf(method, path, body, type));
    this.story.world.trace.add(`${method} ${path} ${JSON.stringify(body)}: ${status}`);
    this.story.expect('a mistake causes no server error', status >= 500, false);
    return status < 300;
  }

  mark(field: 'labels' | 'annotations', name: string, value: string | null, path = this.path): Promise<boolean> {
    return this.attempt('PATCH', { metadata: { [field]: { [name]: value } } }, path);
  }

  label(location: string, labels: object): Promise<boolean> {
    return this.attempt('PATCH', { metadata: { labels } }, `${this.topology.path}/${location}`);
  }

  /** Prefers a location with pods. */
  pickLocation(): string {
    const { locations } = this.topology;
    const busy = locations.filter((name) => this.topology.podsIn(name).length > 0);
    return this.story.random.pick(busy.length > 0 ? busy : locations);
  }

  place(): Promise<void> {
    const { kind } = this.topology;
    const large = {
      [kind]: { matchLabels: { size: 'large' } },
      target: { kind: 'StatefulSet' },
      patch: { spec: { replicas: 2 } },
    };
    const rollout = this.app.kind === 'Deployment' || this.story.random.chance(0.5) ? { maxUnavailable: 1 } : undefined;
    return this.story.place({ [kind]: { matchLabels: { env: 'prod' } }, overrides: [large], rollout });
  }

  select(matchLabels: object): Promise<void> {
    return this.story.patch('Placement', 'default', { spec: { [this.topology.kind]: { matchLabels } } });
  }

  /** The running pods in each location. */
  running(): number[] {
    return this.topology.locations.map((name) => this.topology.podsIn(name).filter(isRunning).length);
  }

  pause(): Promise<void> {
    return this.story.sleep(MOMENT_MS);
  }

  /** Waits until no removal is announced any more, and then compares the status with the pods. */
  async settle(): Promise<void> {
    const [{ story }, { workload = this.app.kind }] = [this, this.app];
    const isRemoving = () =>
      JSON.stringify(story.get('Placement', 'default') ?? {}).includes('"Deselected"') ||
      story.condition(workload, APP, 'Propagated')?.message?.includes('about to stop');
    for (await this.pause(); isRemoving(); await this.pause())
      await story.until('a removal finishes', () => !isRemoving());
    const counted = () => story.get(workload, APP)?.['status']?.readyReplicas ?? 0;
    await story.until(
      'a status counts only pods that exist',
      () => counted() <= Math.max(...this.running()),
      MOMENT_MS,
    );
  }

  /** Expects that no location has fewer pods after `act`. */
  async keepingPods(act: () => Promise<unknown>): Promise<void> {
    const before = this.running();
    await act();
    await this.settle();
    const lost = this.running().flatMap((count, index) =>
      count < before[index]! ? [this.topology.locations[index]] : [],
    );
    this.story.expect('no pods vanish without a request', lost, []);
  }
}
