/** Generates seeded sequences. The recorded answers depend on them: after a change, run the check with `--record`. */
import { oneOf, type Pick, picksFor } from '../kubernetes/mechanism.js';
import { APPLY_PATCH, type Json, MERGE_PATCH } from './api-client.js';
import { applyEdit, type Edit, generateEdit, generateStatusEdit, mergePatchOf } from './edits.js';
import { type Sequence, type Step, withLastApplied } from './sequence.js';
import { type Subject, type SubjectVersion, subjects, withName } from './subjects.js';

const STRATEGIC_PATCH = 'application/strategic-merge-patch+json';
const STEPS_BETWEEN = 10;
const CLIENT_SIDE = 'fieldManager=kubectl-client-side-apply';
const DELETE_OPTIONS = [
  {},
  {},
  { propagationPolicy: 'Background' },
  { propagationPolicy: 'Foreground' },
  { propagationPolicy: 'Orphan' },
  { gracePeriodSeconds: 5 },
  { dryRun: ['All'] },
];

/** What a step is made from. */
interface Draft {
  readonly pick: Pick;
  readonly subject: Subject;
  readonly schema: string;
  /** A valid manifest, and a valid status for it. */
  readonly valid: Json;
  readonly status: Json;
  readonly edit: Edit;
  /** `valid` with `edit`. */
  readonly edited: Json;
  /** The query parameter of one of a few field managers. */
  readonly manager: string;
}

type Request = Omit<Step, 'name' | 'apiVersion'>;
/** Returns undefined if the kind has no such request. */
type Action = (draft: Draft) => Request | undefined;

const patch = (contentType: string, query: string, body: Json): Request => ({
  method: 'PATCH',
  contentType,
  query,
  body,
});
const isCustom = ({ kind }: Subject): boolean => kind === 'Widget';

function applyClientSide({ subject, valid, edited }: Draft, query = CLIENT_SIDE): Request {
  return patch(isCustom(subject) ? MERGE_PATCH : STRATEGIC_PATCH, query, mergePatchOf(valid, withLastApplied(edited)));
}

function patchJson({ edit: { path, value }, manager }: Draft): Request {
  const operation = { op: value === undefined ? 'remove' : 'add', path: `/${path.join('/')}`, value };
  return patch('application/json-patch+json', manager, [operation]);
}

function writeStatus({ subject, schema, valid, status, pick, manager }: Draft): Request | undefined {
  if (!subject.subresources.includes('status')) return undefined;
  const edit = generateStatusEdit(schema, { status }, pick);
  const { apiVersion, kind, metadata } = valid;
  const body = applyEdit({ apiVersion, kind, metadata, status }, edit);
  const requests: Request[] = [
    { method: 'PUT', query: manager, edits: [edit] },
    patch(MERGE_PATCH, manager, { status: body.status }),
    patch(APPLY_PATCH, manager, body),
  ];
  return { ...oneOf(pick, requests), subresource: 'status' };
}

function scale({ subject, pick, manager }: Draft): Request | undefined {
  if (!subject.subresources.includes('scale')) return undefined;
  return { ...patch(MERGE_PATCH, manager, { spec: { replicas: pick(3) } }), subresource: 'scale' };
}

const FIRST_ACTIONS: Readonly<Record<string, Action>> = {
  create: ({ edited, manager }) => ({ method: 'POST', query: manager, body: edited }),
  'create by client-side apply': ({ edited }) => ({
    method: 'POST',
    query: CLIENT_SIDE,
    body: withLastApplied(edited),
  }),
  'create by server-side apply': ({ edited, manager }) => patch(APPLY_PATCH, manager, edited),
};

const ACTIONS: Readonly<Record<string, Action>> = {
  'client-side apply': (draft) => applyClientSide(draft),
  'client-side diff': (draft) => applyClientSide(draft, `${CLIENT_SIDE}&dryRun=All`),
  'server-side apply': ({ edited, manager }) => patch(APPLY_PATCH, manager, edited),
  'forced server-side apply': ({ edited, manager }) => patch(APPLY_PATCH, `${manager}&force=true`, edited),
  'server-side diff': ({ edited, manager }) => patch(APPLY_PATCH, `${manager}&dryRun=All`, edited),
  'server-side apply of the original': ({ valid, manager }) => patch(APPLY_PATCH, manager, valid),
  'merge patch': ({ valid, edited, manager }) => patch(MERGE_PATCH, manager, mergePatchOf(valid, edited)),
  'strategic patch': ({ valid, edited, manager }) => patch(STRATEGIC_PATCH, manager, mergePatchOf(valid, edited)),
  'JSON patch': patchJson,
  update: ({ edit, manager }) => ({ method: 'PUT', query: manager, edits: [edit] }),
  replace: ({ edited, manager }) => ({ method: 'PUT', query: manager, body: edited }),
  'unchanged update': ({ manager }) => ({ method: 'PUT', query: manager, edits: [] }),
  'empty patch': ({ manager }) => patch(MERGE_PATCH, manager, {}),
  'status write': writeStatus,
  scale,
  'change of the storage version': ({ subject }) => (isCustom(subject) ? { method: 'STORE' } : undefined),
};

function draftOf(subject: Subject, version: SubjectVersion, number: number, pick: Pick): Draft {
  const { apiVersion, schema } = version;
  const { status, ...valid } = withName({ apiVersion, kind: subject.kind, ...version.valid }, subject.kind, number);
  const edit = generateEdit(schema, valid, pick);
  const manager = `fieldManager=${oneOf(pick, ['a', 'a', 'b', 'kubectl'])}`;
  return { pick, subject, schema, valid, status, edit, edited: applyEdit(valid, edit), manager };
}

function generateSteps(subject: Subject, number: number, pick: Pick): Step[] {
  const usual = oneOf(pick, subject.versions);
  const next = (
    actions: Readonly<Record<string, Action>>,
    change: (draft: Draft) => Draft = (draft) => draft,
  ): Step => {
    const version = pick(3) === 0 ? oneOf(pick, subject.versions) : usual;
    const [name, action] = oneOf(pick, Object.entries(actions));
    const request = action(change(draftOf(subject, version, number, pick)));
    return request ? { name, apiVersion: version.apiVersion, ...request } : next(actions, change);
  };
  if (!subject.stored) return [next({ create: FIRST_ACTIONS['create']! })];
  const { apiVersion } = usual;
  return [
    ...(isCustom(subject) ? [{ name: 'choice of the storage version', method: 'STORE', apiVersion } as const] : []),
    next(FIRST_ACTIONS),
    // The first object may be invalid.
    next(FIRST_ACTIONS, (draft) => ({ ...draft, edited: draft.valid })),
    ...Array.from({ length: STEPS_BETWEEN }, () => next(ACTIONS)),
    { name: 'get', method: 'GET', apiVersion: oneOf(pick, subject.versions).apiVersion },
    { name: 'delete', method: 'DELETE', apiVersion, body: oneOf(pick, DELETE_OPTIONS) },
  ];
}

/** The kinds with the most fields or versions get more sequences. */
const WEIGHTS: Readonly<Record<string, number>> = { Pod: 4, Service: 3, Widget: 3, Job: 2, HorizontalPodAutoscaler: 2 };

/** Returns sequences with at least `steps` steps. Those of a kind do not depend on which other kinds are selected. */
export function generateSequences(seed: number, steps: number, kinds?: readonly string[]): Sequence[] {
  const selected = subjects.filter(({ kind }) => kinds?.includes(kind) ?? true);
  const sequences: Sequence[] = [];
  for (let round = 0, count = 0; count < steps; round++)
    for (const subject of selected) {
      const weight = WEIGHTS[subject.kind] ?? 1;
      const added = Array.from({ length: weight }, (_, i) => generateSequence(subject, seed, round * weight + i));
      sequences.push(...added);
      count += added.reduce((sum, sequence) => sum + sequence.steps.length, 0);
    }
  return sequences;
}

export function generateSequence(subject: Subject, seed: number, number: number): Sequence {
  const { kind, plural, namespaced } = subject;
  const salt = kind.split('').reduce((hash, letter) => Math.imul(hash, 31) + letter.charCodeAt(0), seed);
  return {
    title: `${kind}#${number}`,
    kind,
    plural,
    namespace: namespaced ? plural : undefined,
    name: withName({}, kind, number).metadata.name ?? '',
    hasWebhook: number % 2 === 1,
    isKept: false,
    steps: generateSteps(subject, number, picksFor(Math.imul(salt, 65_537) + number, kind)),
  };
}
