/** An invalid node shapes file. The message is one line. */
export class ShapesError extends Error {
  override readonly name = 'ShapesError';
}
