/** The variables available to the expressions of webhooks and admission policies, with their types. */
import type { Declared } from '../../cel/types/declared.js';
import { BOOL, type CelType, DYN, INT, listOf, mapOf, objectType, STRING, TIMESTAMP } from '../../cel/types/type.js';

/** Returns an object type with the given fields. */
function typeWith(name: string, fields: Readonly<Record<string, CelType>>): CelType {
  return objectType(`kubernetes.${name}`, (field) => (Object.hasOwn(fields, field) ? fields[field] : undefined));
}

const TEXTS = listOf(STRING);
const KIND = typeWith('GroupVersionKind', { group: STRING, version: STRING, kind: STRING });
const RESOURCE = typeWith('GroupVersionResource', { group: STRING, version: STRING, resource: STRING });

/** An AdmissionRequest without its uid and its objects. */
const REQUEST = typeWith('AdmissionRequest', {
  kind: KIND,
  resource: RESOURCE,
  subResource: STRING,
  requestKind: KIND,
  requestResource: RESOURCE,
  requestSubResource: STRING,
  name: STRING,
  namespace: STRING,
  operation: STRING,
  userInfo: typeWith('UserInfo', { username: STRING, uid: STRING, groups: TEXTS, extra: mapOf(STRING, TEXTS) }),
  dryRun: BOOL,
  options: DYN,
});

const CONDITION = typeWith('NamespaceCondition', {
  status: STRING,
  type: STRING,
  lastTransitionTime: TIMESTAMP,
  message: STRING,
  reason: STRING,
});

/** Without owners and managed fields. `UID` is Kubernetes' spelling. */
const NAMESPACE = typeWith('Namespace', {
  metadata: typeWith('NamespaceMetadata', {
    name: STRING,
    generateName: STRING,
    namespace: STRING,
    labels: mapOf(STRING, STRING),
    annotations: mapOf(STRING, STRING),
    UID: STRING,
    creationTimestamp: TIMESTAMP,
    deletionGracePeriodSeconds: INT,
    deletionTimestamp: TIMESTAMP,
    generation: INT,
    resourceVersion: STRING,
    finalizers: TEXTS,
  }),
  spec: typeWith('NamespaceSpec', { finalizers: TEXTS }),
  status: typeWith('NamespaceStatus', { conditions: listOf(CONDITION), phase: STRING }),
});

/** Kubernetes declares a variable named `authorizer.requestResource`. Modelling it as a field gives the same syntax. */
const AUTHORIZER = typeWith('authorization.Authorizer', {
  requestResource: { ...DYN, kind: 'object', name: 'kubernetes.authorization.ResourceCheck' },
});

/** The sizes affect only cost estimates, which are not used here. */
export const declared = (type: CelType): Declared => ({ type, elementsMax: 0, bytesMin: 1 });

export const VARIABLES: ReadonlyMap<string, Declared> = new Map([
  ['object', declared(DYN)],
  ['oldObject', declared(DYN)],
  ['namespaceObject', declared(NAMESPACE)],
  ['request', declared(REQUEST)],
  ['authorizer', declared(AUTHORIZER)],
]);

export const WITH_PARAMS: ReadonlyMap<string, Declared> = new Map([...VARIABLES, ['params', declared(DYN)]]);
