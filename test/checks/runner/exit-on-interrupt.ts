/** Preloaded into a check's program. Node's default for SIGINT skips the `exit` listeners, which do the clean-up. */
process.execArgv = []; // The program's children keep their own handling.
process.on('SIGINT', () => {
  if (process.listenerCount('SIGINT') === 1) process.exit(130);
});
