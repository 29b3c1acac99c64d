/** A container could not be started. Carries what users see as `state.waiting` and the retry delay. */
export class StartError extends Error {
  override readonly name = 'StartError';
  constructor(
    /** `ErrImagePull`, `CreateContainerConfigError`, … */
    readonly reason: string,
    message: string,
    /** Undefined if the attempt left an exited container, whose own backoff then applies. */
    readonly retryMs: number | undefined,
  ) {
    super(message);
  }
}
