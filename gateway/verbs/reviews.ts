/**
 * Authentication and authorization reviews, such as TokenReview and SubjectAccessReview. They are evaluated but never
 * stored.
 */
import type { IResourceAttributes, ISubjectAccessReviewSpec } from '../../schemas/api/authorization-v1.js';
import { BadRequestError, InvalidError } from '../../schemas/errors.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { User } from '../access/user.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { negotiate } from '../negotiation.js';
import { decodeBody } from '../request-body.js';
import type { ResourceCall, Verb } from '../resource-call.js';
import { admitUnstored } from './admit-unstored.js';
import { prepareNewIdentity } from './object-identity.js';
import { reviewedSelectors } from './reviewed-selectors.js';
import { writeOptionsOf } from './write-options.js';
import { withZeroValues } from '../../schemas/openapi/zero-values.js';

type Review = Record<string, any>;

const userInfo = ({ name, uid, groups, extra }: User) => ({
  username: name,
  ...(uid ? { uid } : {}),
  groups,
  ...(extra ? { extra } : {}),
});

function selfSubjectReview({ user, deps }: ResourceCall, review: Review): Review {
  const metadata = { creationTimestamp: formatTime(deps.clock.now()) };
  return { ...review, metadata, status: { userInfo: userInfo(user) } };
}

async function tokenReview({ deps }: ResourceCall, review: Review): Promise<Review> {
  const { token = '', audiences = [] } = review['spec'] ?? {};
  if (!token) throw new BadRequestError('token is required for TokenReview in authentication');
  const found = await deps.tokens?.review(token, audiences);
  if (!found) return { ...review, status: { user: {}, error: 'invalid bearer token' } };
  return { ...review, status: { authenticated: true, user: userInfo(found.user), audiences: found.audiences } };
}

async function decideReview({ deps }: ResourceCall, review: Review, user: User): Promise<Review> {
  const { resourceAttributes, nonResourceAttributes: other } = review['spec'];
  const resource: IResourceAttributes = resourceAttributes ?? {};
  const { selectors, errors } = reviewedSelectors(resource);
  const { allowed, reason, error, isFinal } = await deps.authorizer.authorize({
    user,
    verb: (other ?? resource).verb ?? '',
    group: resource.group ?? '',
    version: resource.version || '*',
    resource: resource.resource ?? '',
    subresource: resource.subresource,
    namespace: resource.namespace,
    name: resource.name,
    ...selectors,
    ...(other ? { path: other.path ?? '' } : {}),
  });
  const evaluationError = [...(error ? [error] : []), ...errors].join('; ');
  const status = {
    allowed,
    ...(isFinal && { denied: true }),
    ...(reason && { reason }),
    ...(evaluationError && { evaluationError }),
  };
  return { ...review, status };
}

const selfSubjectAccessReview = (call: ResourceCall, review: Review) => decideReview(call, review, call.user);

function subjectAccessReview(call: ResourceCall, review: Review): Promise<Review> {
  const { user: name = '', uid, groups = [], extra } = review['spec'] as Partial<ISubjectAccessReviewSpec>;
  return decideReview(call, review, { name, groups, ...(uid ? { uid } : {}), ...(extra ? { extra } : {}) });
}

async function selfSubjectRulesReview({ user, deps }: ResourceCall, review: Review): Promise<Review> {
  const namespace = review['spec']?.namespace;
  if (!namespace) throw new BadRequestError('no namespace on request');
  return { ...review, metadata: {}, spec: {}, status: await deps.authorizer.rulesFor(user, namespace) };
}

const ANSWERS: Readonly<Record<string, (call: ResourceCall, review: Review) => Review | Promise<Review>>> = {
  LocalSubjectAccessReview: subjectAccessReview,
  SelfSubjectAccessReview: selfSubjectAccessReview,
  SelfSubjectReview: selfSubjectReview,
  SelfSubjectRulesReview: selfSubjectRulesReview,
  SubjectAccessReview: subjectAccessReview,
  TokenReview: tokenReview,
};

async function answerReview(call: ResourceCall): Promise<ApiResponse> {
  const { definition } = call;
  // Reviews have no Table form, so asking for one gets a 406.
  const negotiated = negotiate(call.request, call.query.get('pretty'), ['object']);
  const { fieldValidation } = writeOptionsOf(call.query, 'CreateOptions');
  const object = decodeBody(call, definition, fieldValidation);
  prepareNewIdentity(call, object);
  const errors = definition.validate(object);
  if (errors.length > 0) throw new InvalidError({ ...definition, name: '' }, errors);
  const review = await admitUnstored(call, 'CREATE', object);
  const answer = await ANSWERS[definition.kind]?.(call, review);
  return encodeResponse(201, Buffer.from(JSON.stringify(withZeroValues(answer, definition.schema))), negotiated);
}

/** Returns the create verb of a review kind, or undefined for other kinds. */
export function reviewVerb(kind: string): Verb | undefined {
  return Object.hasOwn(ANSWERS, kind) ? answerReview : undefined;
}
