/** Selects the default IngressClass, and defines the classes that Troupe's ingress proxy serves. Pure. */
import type { KubeObject } from '../../meta/object.js';
import { isMarked, newestDefault } from '../newest-default.js';

const DEFAULT_MARK = 'ingressclass.kubernetes.io/is-default-class';
/** The controller name in Troupe's IngressClasses and GatewayClasses. */
export const INGRESS_PROXY_CONTROLLER = 'troupe.dev/edge';

export const isDefaultIngressClass = (object: Pick<KubeObject, 'metadata'>): boolean =>
  isMarked(object, [DEFAULT_MARK]);

/** Returns the class for Ingresses that specify none. */
export const defaultIngressClassOf = (classes: readonly KubeObject[]): KubeObject | undefined =>
  newestDefault(classes, [DEFAULT_MARK]);

export const builtInIngressClass = (isDefault: boolean) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'troupe', ...(isDefault && { annotations: { [DEFAULT_MARK]: 'true' } }) },
  spec: { controller: INGRESS_PROXY_CONTROLLER },
});

export const builtInGatewayClass = () => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'GatewayClass',
  metadata: { name: 'troupe' },
  spec: { controllerName: INGRESS_PROXY_CONTROLLER },
});
