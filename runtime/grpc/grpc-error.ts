/** gRPC status codes and errors. */

/** The status codes that the code refers to. See https://grpc.io/docs/guides/status-codes/. */
export const grpcCode = {
  unknown: 2,
  deadlineExceeded: 4,
  notFound: 5,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const;

const NAMES = Object.entries({
  ...grpcCode,
  canceled: 1,
  invalidArgument: 3,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  dataLoss: 15,
  unauthenticated: 16,
});

/** Returns the code's name as grpc-go spells it, e.g. `DeadlineExceeded`. */
function nameOf(code: number): string {
  const name = NAMES.find(([, known]) => known === code)?.[0] ?? `Code(${code})`;
  return name.charAt(0).toUpperCase() + name.slice(1);
}

export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  constructor(
    readonly code: number,
    readonly description: string,
    /** `cause` is the underlying connection error. */
    options?: ErrorOptions,
  ) {
    super(`rpc error: code = ${nameOf(code)} desc = ${description}`, options);
  }
}
