/** DefaultIngressClass: gives an Ingress without a class the default one, so that its controller serves it. */
import { CLASS_ANNOTATION, ingress } from '../../schemas/kinds/networking/ingress.js';
import { defaultIngressClassOf } from '../../schemas/kinds/networking/default-ingress-class.js';
import { ingressClass } from '../../schemas/kinds/networking/ingress-class.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

export const defaultIngressClass = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'DefaultIngressClass',
  handles: ({ definition, operation, subresource }) =>
    definition.type === ingress.type && operation === 'CREATE' && subresource === '',
  change({ object }) {
    if (!object || object['spec']?.ingressClassName !== undefined) return undefined;
    if (object.metadata.annotations?.[CLASS_ANNOTATION] !== undefined) return undefined;
    return andThen(known.all(ingressClass.type), (classes) => {
      const chosen = defaultIngressClassOf(classes);
      return chosen && { ...object, spec: { ...object['spec'], ingressClassName: chosen.metadata.name } };
    });
  },
});
