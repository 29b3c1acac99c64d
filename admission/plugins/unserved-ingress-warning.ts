/**
 * Warns about the parts of an Ingress that the ingress proxy will not apply. Without a warning, an ignored access rule
 * would look like one that works.
 */
import { servedClasses } from '../../networking/ingress/served-classes.js';
import { ingressClass } from '../../schemas/kinds/networking/ingress-class.js';
import { type IngressItem, ingressClassFeed, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

export const unservedIngressWarning = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'ServedIngress',
  handles: ({ definition, operation, subresource }) =>
    definition.type === ingressFeed.type && (operation === 'CREATE' || operation === 'UPDATE') && subresource === '',
  async check({ object, operation, warnings }) {
    const item = object && ingressFeed.project(object);
    if (!item) return;
    const classes = await andThen(known.all(ingressClass.type), (all) => all);
    if (isServed(item, classes)) {
      if (!item.annotations && !item.foreignAnnotations) return;
      const { describeAnnotationProblem, ingressSettings } = await import(
        '../../networking/ingress/annotations/ingress-settings.js'
      );
      for (const problem of ingressSettings(item).problems)
        warnings.push(`${describeAnnotationProblem(problem)} (docs/guides/ingress-nginx.md)`);
    } else if (operation === 'CREATE' && !classes.some(({ metadata }) => metadata.name === item.className)) {
      warnings.push(
        item.className
          ? `no controller serves this Ingress: IngressClass ${JSON.stringify(item.className)} does not exist`
          : 'no controller serves this Ingress: it specifies no IngressClass, and there is no default class',
      );
    }
  },
});

function isServed({ className }: IngressItem, classes: readonly KubeObject[]): boolean {
  const items = classes.flatMap((one) => {
    const item = ingressClassFeed.project(one);
    return item ? [[one.metadata.name, item] as const] : [];
  });
  return servedClasses(items).has(className);
}
