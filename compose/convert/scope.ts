/** What the steps of a conversion share, and the metadata of the objects that they create. */
import { labelValue, qualifiedName } from '../../schemas/meta/names.js';
import { labelsOfStack, selectorOfStack, stackAnnotations, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { KeyPath, LoadedProject, Project, Service, Strings } from '../project.js';
import type { Facts, Manifest } from './conversion.js';
import { compareText, type Notices } from './notices.js';
import type { ServiceNames } from '../../schemas/stacks/object-names.js';
import type { RunMode } from './run-mode.js';

export interface ProjectScope {
  readonly loaded: LoadedProject;
  readonly project: Project;
  readonly facts: Facts;
  readonly namespace: string;
  readonly names: ServiceNames;
  readonly notices: Notices;
}

export interface ServiceScope extends ProjectScope {
  /** As the file spells it. */
  readonly name: string;
  /** The name of the workload, its container and its headless Service. */
  readonly objectName: string;
  readonly service: Service;
  readonly mode: RunMode;
  /** Returns the path of a key of this service. */
  readonly at: (...keys: KeyPath) => KeyPath;
}

export interface Metadata {
  readonly labels?: Strings;
  readonly annotations?: Strings;
}

/** Sorted by key, so that the order in the file does not affect the objects. */
export const sortedEntries = <T>(record: Readonly<Record<string, T>> | undefined): [string, T][] =>
  Object.entries(record ?? {}).sort(([a], [b]) => compareText(a, b));

/** Safe for names such as `constructor`. */
export const entryOf = <T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined =>
  record && Object.hasOwn(record, key) ? record[key] : undefined;

export const nonEmpty = <T>(list: readonly T[] | undefined): T[] | undefined => (list?.length ? [...list] : undefined);

export const selectorOf = ({ project, name }: ServiceScope): Record<string, string> =>
  selectorOfStack(toLabelValue(project.name), name);

/** Adds the labels of the stack, and those of the service if the scope has one. */
export function metadataOf(scope: ProjectScope | ServiceScope, own: Metadata = {}) {
  const service = 'service' in scope ? scope.name : undefined;
  const annotations = { ...own.annotations, ...(service !== undefined && { [stackAnnotations.service]: service }) };
  return {
    labels: { ...own.labels, ...labelsOfStack(toLabelValue(scope.project.name), service) },
    annotations: Object.keys(annotations).length > 0 ? annotations : undefined,
  };
}

const API_VERSIONS = {
  ConfigMap: 'v1',
  Secret: 'v1',
  Service: 'v1',
  PersistentVolumeClaim: 'v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  Ingress: 'networking.k8s.io/v1',
  Deployment: 'apps/v1',
  DaemonSet: 'apps/v1',
  Job: 'batch/v1',
} as const;

export function manifestOf(
  scope: ProjectScope | ServiceScope,
  kind: keyof typeof API_VERSIONS,
  name: string,
  body: object,
  own?: Metadata,
): Manifest {
  const metadata = { name, namespace: scope.namespace, ...metadataOf(scope, own) };
  return { apiVersion: API_VERSIONS[kind], kind, metadata, ...body };
}

/** The scope for an object that a service uses but does not own. */
export const projectScopeOf = ({ loaded, project, facts, namespace, names, notices }: ProjectScope): ProjectScope => ({
  loaded,
  project,
  facts,
  namespace,
  names,
  notices,
});

/** Keys that decide on network membership and ownership, or that controllers set. */
const RESERVED =
  /(^|(?<!^simulated)\.)troupe\.dev\/|^app\.kubernetes\.io\/(name|instance|managed-by)$|^batch\.kubernetes\.io\/|^(pod-template-(hash|generation)|controller-(uid|revision-hash)|job-name)$/;

/**
 * Converts Docker labels. Those whose value Kubernetes does not accept in a label become annotations, and so do
 * `settings`, the keys of Troupe's own that are allowed here.
 */
export function convertLabels(
  { notices }: ProjectScope,
  given: Strings | undefined,
  path: KeyPath,
  settings: readonly string[] = [],
): Required<Metadata> {
  const isLabel = ([key, value]: readonly [string, string]) =>
    !settings.includes(key) && labelValue(value).length === 0;
  const usable = sortedEntries(given).filter(
    ([key]) =>
      settings.includes(key) ||
      (qualifiedName(key).length === 0 && !RESERVED.test(key)) ||
      notices.warn('label', [...path, key]),
  );
  return {
    labels: Object.fromEntries(usable.filter(isLabel)),
    annotations: Object.fromEntries(usable.filter((entry) => !isLabel(entry))),
  };
}
