/**
 * Redis matches replies with requests only by their order, so after a lost or surplus reply, a commit would take that
 * of another. Each command is therefore followed by a PING with a number, and its reply counts only if that returns.
 */
type Reply = PromiseSettledResult<unknown>;

/** Whether the server sent the error, as opposed to the client after a lost connection. */
export const isReplyError = (error: unknown): boolean => (error as Error).name === 'ReplyError';

export function isMatched(answer: Reply, echo: Reply, number: string): boolean {
  if (echo.status === 'fulfilled') return echo.value === number;
  // A server that is loading or busy refuses both, and a lost connection fails both.
  if (answer.status === 'rejected') return true;
  // A server that cannot write to its disk refuses PING like a write, but serves reads.
  return (echo.reason as Error).message.startsWith('MISCONF');
}
