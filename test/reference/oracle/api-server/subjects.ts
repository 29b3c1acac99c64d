/** The kinds that sequences are generated for, each with a valid object in each of its versions. */
import { hiddenKinds, kinds } from '../../../../schemas/kind-registry.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../../../schemas/meta/group-version.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';
import type { Json } from './api-client.js';
import { widgets } from './widgets.js';

export interface SubjectVersion {
  readonly apiVersion: string;
  /** The definition name in the OpenAPI document. */
  readonly schema: string;
  /** Without apiVersion, kind and name. */
  readonly valid: Json;
}

export interface Subject {
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  readonly stored: boolean;
  readonly subresources: readonly string[];
  readonly versions: readonly SubjectVersion[];
}

const FIXED_REQUEST = `-----BEGIN CERTIFICATE REQUEST-----
MIGLMD8CAQAwDDEKMAgGA1UEAwwBeDAqMAUGAytlcAMhAMIzHTJgRu+Uu+2wNMfQ
WeGbggjEhus1/oQEBalcZIlJoAAwBQYDK2VwA0EAQelWUvTbcuXEU+HiCj8MIup2
y/nT4iJ+ccUChlAYevWI0Pmatw59Yzxk4Ac5NJAjV0pKj1zOjRL3ItwAVXiKDg==
-----END CERTIFICATE REQUEST-----
`;

const resourceAttributes = { namespace: 'localsubjectaccessreviews', verb: 'get', resource: 'pods' };

/** By definition name, the objects that `minimalObjects` lacks, or that differ from the stored version's. */
const VALID: Readonly<Record<string, Json>> = {
  'core.v1.Event': { involvedObject: { kind: 'Pod', namespace: 'events', name: 'x' } },
  'events.v1.Event': {
    regarding: { kind: 'Pod', namespace: 'events', name: 'x' },
    eventTime: '2020-01-01T00:00:00.000000Z',
    reportingController: 'example.test/x',
    reportingInstance: 'x',
    action: 'x',
    reason: 'x',
    type: 'Normal',
  },
  'authentication.v1.TokenReview': { spec: { token: 'x' } },
  'authorization.v1.SubjectAccessReview': { spec: { user: 'x', resourceAttributes } },
  'authorization.v1.LocalSubjectAccessReview': { spec: { user: 'x', resourceAttributes } },
  'authorization.v1.SelfSubjectAccessReview': { spec: { resourceAttributes } },
  'authorization.v1.SelfSubjectRulesReview': { spec: { namespace: 'default' } },
  'core.v1.Binding': { target: { name: 'x' } },
  // These match no request, so that no server calls a webhook or applies a policy because of a generated object.
  ...Object.fromEntries(
    ['Mutating', 'Validating'].map((type) => {
      const policy = minimalObjects[`${type.toLowerCase()}admissionpolicies.admissionregistration.k8s.io`];
      const idle: Json = JSON.parse(JSON.stringify(policy).replace('configmaps', 'nothings'));
      return [`admissionregistration.v1.${type}AdmissionPolicy`, idle];
    }),
  ),
  // The signed request of `minimalObjects` differs in each run.
  'certificates.v1.CertificateSigningRequest': {
    spec: { request: btoa(FIXED_REQUEST), signerName: 'example.test/x', usages: ['client auth'] },
  },
};

function versionOf(definition: KindDefinition): SubjectVersion {
  const { schema, type } = definition;
  const valid = VALID[schema.replace('io.k8s.api.', '')] ?? minimalObjects[type] ?? {};
  return { apiVersion: apiVersionOf(definition), schema, valid };
}

function subjectOf(versions: readonly KindDefinition[]): Subject {
  const { kind, plural, namespaced, stored, subresources } = versions[0]!;
  const names = subresources.map(({ name }) => name);
  return { kind, plural, namespaced, stored, subresources: names, versions: versions.map(versionOf) };
}

const writable = kinds.filter((kind) => kind.verbs.includes('create') && !hiddenKinds.includes(kind));

export const subjects: readonly Subject[] = [
  ...[...Map.groupBy(writable, ({ type }) => type).values()].map(subjectOf),
  widgets,
].sort((a, b) => (a.kind < b.kind ? -1 : 1));

/** Gives the object of a sequence a name that no other sequence uses. Some kinds derive their name from the spec. */
export function withName(object: Json, kind: string, number: number): Json {
  const named = (name: string, spec: object = object.spec) => ({ ...object, metadata: { name }, spec });
  const group = `s${number}.example.test`;
  if (kind === 'IPAddress') return named(`198.18.${(number >> 8) & 255}.${number & 255}`);
  if (kind === 'APIService') return named(`v1.${group}`, { ...object.spec, group });
  if (kind === 'CustomResourceDefinition') return named(`shops.${group}`, { ...object.spec, group });
  return kind.endsWith('Review') ? { ...object, metadata: {} } : named(`s${number}`);
}
