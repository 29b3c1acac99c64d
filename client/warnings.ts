/** Where the server's warnings go in a command. The entry point decides, because it owns the terminal. */

let print: ((line: string) => void) | undefined;

export const printWarning = (text: string): void => print?.(`Warning: ${text}`);

export function setWarningOutput(output: (line: string) => void): void {
  print = output;
}
