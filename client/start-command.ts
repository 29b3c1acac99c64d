/** The command that connection errors suggest for starting a cluster. It depends on how Troupe was installed. */

let command = 'troupe up';

export const startCommand = (): string => command;

export function setStartCommand(text: string): void {
  command = text;
}
