/** POST serviceaccounts/token (authentication.k8s.io/v1 TokenRequest): `kubectl create token`. */
import type { TokenSigner } from '../discovery/issuer.js';
import { ConflictError, InvalidError } from '../../schemas/errors.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { User } from '../access/user.js';
import type { ApiResponse } from '../api-request.js';
import { NotImplementedError } from '../http-errors.js';
import { decodeBody } from '../request-body.js';
import type { ResourceCall } from '../resource-call.js';
import { jsonResponse } from '../respond.js';
import { type BoundObjects, boundObjects, type Identity, type ObjectReference } from './bound-objects.js';
import { admitUnstored } from './admit-unstored.js';
import { readEntry } from './get.js';
import { writeOptionsOf } from './write-options.js';

/** The identity and parameters of a token to issue. */
export interface TokenSubject extends BoundObjects {
  readonly namespace: string;
  readonly serviceAccount: Identity;
  readonly audiences?: readonly string[];
  readonly expirationSeconds?: number;
  /** True for a token that is stored in a Secret. It is bound to the Secret and never expires. */
  readonly isLegacy?: boolean;
  /** True if the token is for a pod on a node in a site. */
  readonly isForSite?: boolean;
}

export interface TokenIssuer extends TokenSigner {
  /** The audiences that identify the API itself. */
  readonly audiences: readonly string[];
  /** The maximum lifetime that a TokenRequest can ask for. */
  readonly secondsMax?: number | undefined;
  issue(subject: TokenSubject): {
    readonly token: string;
    /** When the token should be replaced. It may stay valid for longer. */
    readonly expiresAtMs: number;
    readonly audiences: readonly string[];
    /** The token's credential ID, for the audit log. */
    readonly credential: string;
  };
  /**
   * Returns the token's user and those of `audiences` that the token is valid for. Empty `audiences` means the API's
   * own. Returns undefined if the token is valid for none.
   */
  review(
    token: string,
    audiences: readonly string[],
  ): Promise<{ user: User; audiences: readonly string[] } | undefined>;
}

const SCHEMA = 'io.k8s.api.authentication.v1.TokenRequest';
const SECONDS_DEFAULT = 3600;
const SECONDS_MIN = 600;
const SECONDS_MAX = 2 ** 32;

interface TokenRequest {
  metadata?: { name?: string; namespace?: string; uid?: string };
  spec?: {
    audiences?: string[];
    expirationSeconds?: number;
    boundObjectRef?: ObjectReference;
  };
}

const ABOUT = { group: 'authentication.k8s.io', kind: 'TokenRequest' };

/** The body may omit the service account's name and namespace, but must not contradict the URL. Throws InvalidError. */
function checkNames({ path }: ResourceCall, metadata: TokenRequest['metadata'] = {}): void {
  for (const field of ['name', 'namespace'] as const) {
    const given = metadata[field];
    if (!given || given === path[field]) continue;
    const reason = `must match the service account ${field} if specified`;
    throw new InvalidError({ ...ABOUT, name: path.name }, [invalid(`metadata.${field}`, given, reason)]);
  }
}

/** Throws ConflictError if the request has the UID of an earlier service account of the same name. */
function checkUid({ name, uid }: Identity, wanted: string | undefined): void {
  if (!wanted || wanted === uid) return;
  const reason = `the UID in the token request (${wanted}) does not match the UID of the service account (${uid})`;
  throw new ConflictError({ group: ABOUT.group, resource: ABOUT.kind, name }, reason);
}

function checkExpiry(seconds: number): void {
  const path = 'spec.expirationSeconds';
  const about = { ...ABOUT, name: '' };
  if (seconds < SECONDS_MIN)
    throw new InvalidError(about, [invalid(path, seconds, 'may not specify a duration less than 10 minutes')]);
  if (seconds > SECONDS_MAX)
    throw new InvalidError(about, [invalid(path, seconds, 'may not specify a duration larger than 2^32 seconds')]);
}

/** Runs before admission, so that plugins see only valid requests, and again afterwards, since they may mutate it. */
function checkRequest(call: ResourceCall, { metadata, spec }: TokenRequest): void {
  checkNames(call, metadata);
  checkExpiry(spec?.expirationSeconds ?? SECONDS_DEFAULT);
}

/** Caps the requested lifetime, with a warning. */
function grantedSeconds({ warnings }: ResourceCall, requested: number, max = requested): number {
  if (requested <= max) return requested;
  warnings.push(`requested expiration of ${requested} seconds shortened to ${max} seconds`);
  return max;
}

export async function requestToken(call: ResourceCall): Promise<ApiResponse> {
  const { tokens } = call.deps;
  if (!tokens) throw new NotImplementedError('issuing tokens is not supported yet');
  const { fieldValidation } = writeOptionsOf(call.query, 'CreateOptions');
  const sent = decodeBody(call, SCHEMA, fieldValidation);
  checkRequest(call, sent as TokenRequest);
  const request = (await admitUnstored(call, 'CREATE', sent)) as TokenRequest;
  checkRequest(call, request);
  const { audiences, boundObjectRef } = request.spec ?? {};
  const expirationSeconds = grantedSeconds(call, request.spec?.expirationSeconds ?? SECONDS_DEFAULT, tokens.secondsMax);
  const { name, uid } = await readEntry(call);
  checkUid({ name, uid }, request.metadata?.uid);
  const issued = tokens.issue({
    namespace: call.path.namespace as string,
    serviceAccount: { name, uid },
    ...(boundObjectRef && (await boundObjects(call, boundObjectRef))),
    ...(audiences?.length ? { audiences } : {}),
    expirationSeconds,
  });
  call.request.audit?.annotate('authentication.kubernetes.io/issued-credential-id', issued.credential);
  const { namespace } = call.path;
  const metadata = { name, namespace, uid, creationTimestamp: formatTime(call.deps.clock.now()) };
  const spec = { ...request.spec, audiences: issued.audiences, expirationSeconds };
  const status = { token: issued.token, expirationTimestamp: formatTime(issued.expiresAtMs) };
  return jsonResponse(201, { kind: 'TokenRequest', apiVersion: 'authentication.k8s.io/v1', metadata, spec, status });
}
