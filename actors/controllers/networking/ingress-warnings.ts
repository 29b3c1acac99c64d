/**
 * Records events for the parts of Ingresses that are not served. Loaded with the first served Ingress, because its
 * views hold data for every Service and Secret.
 */
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { View } from '../../../runtime/views/view.js';
import type { IngressNode } from '../../../networking/ingress/ingress-status.js';
import { planIngresses } from '../../../networking/ingress/ingress-plan.js';
import type { ParsedSecret, RoutedService } from '../../../networking/ingress/ingress-sources.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { secretsView, servicesView } from './ingress-proxy-views.js';
import type { ObservedIngress } from './ingress-view.js';

export class IngressWarnings {
  /** The messages already recorded for each Ingress. */
  #recorded = new Map<ObjectKey, ReadonlySet<string>>();

  private constructor(
    private readonly events: ControllerContext['events'],
    private readonly services: View<RoutedService>,
    private readonly secrets: View<ParsedSecret>,
    private readonly cleanups: readonly (() => void)[],
  ) {}

  /** `wake` is called when a Service or Secret changes, which may resolve or add warnings. */
  static async open({ views, events }: ControllerContext, wake: () => void): Promise<IngressWarnings> {
    const [services, secrets] = await Promise.all([views.of(servicesView), views.of(secretsView)]);
    const unsubscribers = [services, secrets].map((view: View<unknown>) =>
      view.onChange(({ before, after }) => {
        if (!deepEqual(before, after)) wake();
      }),
    );
    return new IngressWarnings(events, services, secrets, unsubscribers);
  }

  stop(): void {
    for (const end of this.cleanups) end();
  }

  report(ingresses: View<ObservedIngress>, classes: ReadonlySet<string>, nodes: View<IngressNode>): void {
    const { notes } = planIngresses({
      ingresses: Array.from(ingresses.all(), ([key, { item }]) => [key, item] as const),
      classes,
      services: this.services,
      secrets: this.secrets,
      ports: { http: 80, https: 443 },
    });
    const all = [...notes, ...unservedWarnings(ingresses, classes, nodes)];
    const before = this.#recorded;
    this.#recorded = new Map();
    for (const { key, reason, message } of all) {
      const seen = ingresses.get(key);
      if (seen && !before.get(key)?.has(message)) this.#record(key, seen.uid, reason, message);
      this.#recorded.set(key, new Set([...(this.#recorded.get(key) ?? []), message]));
    }
  }

  #record(key: ObjectKey, uid: string, reason: string, message: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const involved = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { namespace, name, uid } };
    this.events.record(involved, 'Warning', reason, message);
  }
}

/** If no node serves Ingresses, returns a warning with the nodes' problems for each Ingress. */
function unservedWarnings(ingresses: View<ObservedIngress>, classes: ReadonlySet<string>, nodes: View<IngressNode>) {
  const all = Array.from(nodes.all(), ([, node]) => node);
  const problems = all.flatMap(({ name, problem }) => (problem ? [`node ${name}: ${problem}`] : []));
  if (problems.length === 0 || all.some(({ serves }) => serves.length > 0)) return [];
  const message = `no node serves this Ingress: ${problems.slice(0, 5).join('; ')}`;
  const own = Array.from(ingresses.all()).filter(([, { item }]) => classes.has(item.className));
  return own.map(([key]) => ({ key, reason: 'Unserved', message }));
}
