/**
 * Publishes the addresses of Ingresses that the ingress proxy serves, and warns about what is not served. Also creates
 * the built-in IngressClass, without which nothing is served. Each node computes its own routes (networking/).
 */
import type { IIngress } from '../../../schemas/api/networking-v1.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { readIngressProxySetting } from '../../../networking/proxy/ingress-proxy-setting.js';
import { addressesAt, type IngressNode, isOwnStatus } from '../../../networking/ingress/ingress-status.js';
import { servedClasses } from '../../../networking/ingress/served-classes.js';
import { builtInIngressClass } from '../../../schemas/kinds/networking/default-ingress-class.js';
import { type IngressClassItem, ingressClassFeed } from '../../../schemas/messages/ingress-feeds.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { createClassOnce } from '../built-in-class.js';
import { unlessGone } from '../write-errors.js';
import type { IngressWarnings } from './ingress-warnings.js';
import { proxyNodesView, type ObservedIngress, ingressesView } from './ingress-view.js';

const classesView: ViewSpec<IngressClassItem> = ingressClassFeed;

/** Keys for the warnings of all Ingresses and for creating the class. Neither can be an Ingress's key. */
const [WARNINGS, CLASS] = ['*', '+'];
const CLASS_RECORD = 'cluster/ingress-class';
/** Interval at which the switch is checked again, because another host may be started with `--edge on`. */
const RECHECK_MS = 60_000;
/** An Ingress is usually applied together with its Service. The delay avoids warning about one that follows shortly. */
const WARN_AFTER_MS = 3_000;

type Ingress = Omit<IIngress, 'metadata'> & KubeObject;

export class IngressController implements Controller {
  readonly name = 'ingress-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #ingresses!: View<ObservedIngress>;
  #classes!: View<IngressClassItem>;
  #nodes!: View<IngressNode>;
  #warnings: IngressWarnings | undefined;

  constructor(private readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>) {}

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    this.#context = context;
    this.#ingresses = await views.of(ingressesView);
    this.#classes = await views.of(classesView);
    this.#nodes = await views.of(proxyNodesView);
    context.enqueue(CLASS);
    context.watch(this.#ingresses, (_, key) => [key]);
    for (const view of [this.#classes, this.#nodes] as const)
      context.watchChanges<unknown>(view, ({ before, after }) => (deepEqual(before, after) ? [] : this.#all()));
  }

  stop(): void {
    this.#warnings?.stop();
  }

  #all(): ObjectKey[] {
    return Array.from(this.#ingresses.all(), ([key]) => key);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === WARNINGS) return this.#warn();
    if (key === CLASS) return this.#makeClass(client);
    const ingress = this.#ingresses.get(key);
    const served = servedClasses(this.#classes.all());
    const isServed = ingress !== undefined && served.has(ingress.item.className);
    if (isServed || this.#warnings) this.#context.enqueue(WARNINGS, WARN_AFTER_MS);
    if (!ingress || (!isServed && !isOwnStatus(ingress.addresses))) return done;
    const nodes = Array.from(this.#nodes.all(), ([, node]) => node);
    const addresses = isServed ? addressesAt(nodes, ingress.addresses) : [];
    if (deepEqual(addresses, ingress.addresses)) return done;
    await unlessGone(
      client.updateStatus<Ingress>(ingressesView.type, key, ingress.uid, () => ({
        loadBalancer: addresses.length > 0 ? { ingress: addresses } : {},
      })),
    );
    return done;
  }

  async #makeClass(client: ResourceClient): Promise<Outcome> {
    const { records } = this;
    if ((await readIngressProxySetting(records)) !== 'on') return again(RECHECK_MS);
    const isDefault = ({ defaultSince }: IngressClassItem) => defaultSince !== undefined;
    await createClassOnce(
      { records, record: CLASS_RECORD, classes: this.#classes, isDefault, classOf: builtInIngressClass },
      client,
    );
    return done;
  }

  async #warn(): Promise<Outcome> {
    const { IngressWarnings: Warnings } = await import('./ingress-warnings.js');
    this.#warnings ??= await Warnings.open(this.#context, () => this.#context.enqueue(WARNINGS, WARN_AFTER_MS));
    this.#warnings.report(this.#ingresses, servedClasses(this.#classes.all()), this.#nodes);
    return done;
  }
}
