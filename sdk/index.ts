/** `troupe/sdk`. Everything that this file exports is public, and is kept compatible. */
export { type Admission, type AdmissionContext, type AdmissionRequest, admission } from './definitions/admission.js';
export * from './definitions/built-in-kinds.js';
export type { Context, Duration, Reference, Selector } from './definitions/context.js';
export { type Kind, kind, type Manifest, type Metadata, type ObjectOf } from './definitions/kind.js';
export { type Client, type Operator, type OperatorContext, operator, type Result } from './definitions/operator.js';
export { type Resource, resource } from './definitions/resource.js';
export { type Infer, type Schema, s } from './definitions/schema.js';
export { type Scoring, scoring } from './definitions/scoring.js';
export { type ClusterOptions, startCluster, type TestCluster } from './start-cluster.js';
