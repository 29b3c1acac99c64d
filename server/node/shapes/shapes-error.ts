/** One line that says what is wrong with a file of node shapes. */
export class ShapesError extends Error {
  override readonly name = 'ShapesError';
}
