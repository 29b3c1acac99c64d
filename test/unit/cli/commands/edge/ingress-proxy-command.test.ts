import test from 'ava';
import { Command } from 'commander';
import { addIngressProxy } from '../../../../../cli/commands/edge/ingress-proxy-command.js';

test('an unknown subcommand of troupe ingress-proxy is reported by name', async (t) => {
  const program = new Command('troupe').exitOverride().configureOutput({ writeErr: () => {} });
  addIngressProxy(program);
  for (const command of program.commands) command.exitOverride().configureOutput({ writeErr: () => {} });
  await t.throwsAsync(program.parseAsync(['ingress-proxy', 'bla'], { from: 'user' }), {
    message: "error: unknown command 'bla' (ingress-proxy has show, log, trace)",
  });
});
