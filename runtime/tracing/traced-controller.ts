/** Records a span for each reconcile that a traced change has caused. The first cause is its parent, later ones are links. */
import type { SpanContext } from '../../schemas/messages/traces.js';
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Controller, ControllerContext } from '../reconcile/controller.js';
import type { View, ViewChange, ViewSpec } from '../views/view.js';
import { endAfter, type Tracer } from './tracer.js';

const CAUSES_PER_KEY_MAX = 16;
const KEYS_MAX = 10_000;

/** Returns an object that behaves like `target`, except for `overrides`. Methods keep access to private fields. */
function overriding<T extends object>(target: T, overrides: Partial<T>): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(Object.hasOwn(overrides, name) ? overrides : target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Returns a view whose listeners run within the span that caused each change. */
function traceView<P>(view: View<P>, tracer: Tracer): View<P> {
  const traced = (listener: (change: ViewChange<P>) => void) => (change: ViewChange<P>) =>
    tracer.within(tracer.causeOf(`${view.type}/${change.key}`), () => listener(change));
  return overriding(view, {
    onChange: (listener) => view.onChange(traced(listener)),
    onChangeOf: (index, value, listener) => view.onChangeOf(index, value, traced(listener)),
  });
}

export function traceController(controller: Controller, tracer: Tracer): Controller {
  const causes = new Map<ObjectKey, SpanContext[]>();
  const noteCause = (key: ObjectKey): void => {
    const cause = tracer.active;
    if (!cause) return;
    const known = causes.get(key) ?? [];
    if (known.length < CAUSES_PER_KEY_MAX && known.every(({ spanId }) => spanId !== cause.spanId))
      causes.set(key, [...known, { traceId: cause.traceId, spanId: cause.spanId }]);
    dropOldest(causes, KEYS_MAX);
  };
  const noteCauses = (keys: Iterable<ObjectKey>): Iterable<ObjectKey> => {
    if (!tracer.active) return keys;
    const all = [...keys];
    all.forEach(noteCause);
    return all;
  };
  const views = new WeakMap<object, unknown>();
  const traceContext = (context: ControllerContext): ControllerContext => ({
    ...context,
    views: overriding(context.views, {
      async of<P>(spec: ViewSpec<P>) {
        const view = await context.views.of(spec);
        if (!views.has(view)) views.set(view, traceView(view, tracer));
        return views.get(view) as View<P>;
      },
    }),
    enqueue(key, afterMs) {
      if (!afterMs) noteCause(key);
      context.enqueue(key, afterMs);
    },
    watch: (view, keys) => context.watch(view, (item, key) => noteCauses(keys(item, key))),
    watchChanges: (view, keys) => context.watchChanges(view, (change) => noteCauses(keys(change))),
  });
  return overriding(controller, {
    start: (context) => tracer.within(undefined, () => controller.start(traceContext(context))),
    reconcile(key, client) {
      const [parent, ...links] = causes.get(key) ?? [];
      causes.delete(key);
      const span =
        parent &&
        tracer.start(parent, {
          name: `${controller.name} reconcile`,
          attributes: { 'troupe.reconcile.key': key },
          links,
        });
      const run = () => tracer.within(span, () => controller.reconcile(key, client));
      return span ? endAfter([span], run) : run();
    },
  });
}
