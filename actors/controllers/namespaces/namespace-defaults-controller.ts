/**
 * Creates and repairs the objects that every namespace has: the `default` ServiceAccount and the `kube-root-ca.crt`
 * ConfigMap.
 */
import {
  DEFAULT_SERVICE_ACCOUNT,
  defaultServiceAccount,
  type NewObject,
  ROOT_CA_CONFIG_MAP,
  rootCaConfigMap,
} from '../../../schemas/kinds/core/bootstrap-objects.js';
import { StatusError } from '../../../schemas/errors.js';
import { type KubeObject, keyOf, type Namespace, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { namespacesView } from './namespace-view.js';
import { isNamespaceTerminating } from '../write-errors.js';

const DESCRIPTION = 'kubernetes.io/description';

interface Present {
  readonly uid: string;
  readonly isUpToDate: boolean;
}

/** Describes an object that must exist in every namespace. */
export interface NamespaceDefault {
  readonly controller: string;
  readonly type: string;
  readonly objectName: string;
  create(namespace: string): NewObject;
  /** Whether the object has the expected content. If not, `repair` corrects it. */
  isUpToDate(object: KubeObject): boolean;
  repair(object: KubeObject): KubeObject;
}

export const defaultServiceAccounts: NamespaceDefault = {
  controller: 'service-account-controller',
  type: 'serviceaccounts',
  objectName: DEFAULT_SERVICE_ACCOUNT,
  create: defaultServiceAccount,
  isUpToDate: () => true,
  repair: (object) => object,
};

export function rootCaConfigMaps(caCertificatePem: string): NamespaceDefault {
  return {
    controller: 'root-ca-cert-publisher',
    type: 'configmaps',
    objectName: ROOT_CA_CONFIG_MAP,
    create: (namespace) => rootCaConfigMap(namespace, caCertificatePem),
    isUpToDate: ({ data, metadata }) =>
      data?.['ca.crt'] === caCertificatePem &&
      Object.keys(data).length === 1 &&
      Boolean(metadata.annotations?.[DESCRIPTION]),
    repair(object) {
      const { namespace, annotations } = object.metadata;
      const { data, metadata } = rootCaConfigMap(namespace ?? '', caCertificatePem);
      return {
        ...object,
        data,
        metadata: { ...object.metadata, annotations: { ...annotations, ...metadata.annotations } },
      };
    },
  };
}

export class NamespaceDefaultsController implements Controller {
  readonly name: string;
  readonly concurrency = 10;
  readonly #spec: ViewSpec<Present>;
  #namespaces!: View<Namespace>;
  #objects!: View<Present>;

  constructor(private readonly wanted: NamespaceDefault) {
    this.name = wanted.controller;
    this.#spec = {
      type: wanted.type,
      concerns: (key) => splitKey(key).name === wanted.objectName,
      isInMetadataFeed: wanted.objectName === ROOT_CA_CONFIG_MAP,
      project: (object) => ({ uid: object.metadata.uid, isUpToDate: wanted.isUpToDate(object) }),
    };
  }

  async start(context: ControllerContext): Promise<void> {
    this.#namespaces = await context.views.of(namespacesView);
    this.#objects = await context.views.of(this.#spec);
    context.watch(this.#namespaces, (_, key) => [key]);
    context.watch(this.#objects, (_, key) => [splitKey(key).namespace ?? '']);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const namespace = this.#namespaces.get(key);
    if (!namespace || namespace.metadata.deletionTimestamp) return done;
    const objectKey = keyOf(key, this.wanted.objectName);
    const present = this.#objects.get(objectKey);
    if (!present) await this.#create(key, client);
    else if (!present.isUpToDate)
      await client.update(this.wanted.type, objectKey, present.uid, (object) => this.wanted.repair(object));
    return done;
  }

  async #create(namespace: string, client: ResourceClient): Promise<void> {
    try {
      await client.create(this.wanted.type, this.wanted.create(namespace) as never);
    } catch (error) {
      const isPresent = error instanceof StatusError && error.reason === 'AlreadyExists';
      if (!isPresent && !isNamespaceTerminating(error)) throw error;
    }
  }
}
