import test, { type ExecutionContext } from 'ava';

type Declare = (title: string, body: (t: ExecutionContext) => void | Promise<void>) => void;

/** Returns `declare`, or, given a reason, a function that skips each test with the reason in its title. */
export const skipIf = (reason: string | undefined, declare: Declare = test): Declare =>
  reason ? (title, body) => test.skip(`${title} (skipped: ${reason})`, body) : declare;

export const asRoot = skipIf(process.getuid?.() === 0 ? undefined : 'needs root');

export const onLinux = skipIf(process.platform === 'linux' ? undefined : 'needs Linux');
