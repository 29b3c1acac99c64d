/** The command lines with which a user runs a project. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { labels } from '../../../../node-agent/containers/identity.js';
import { findCompose } from '../../../harness/programs/real-compose.js';
import { ownRoot } from '../../../harness/checkout.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import type { Tool } from './platform.js';
import type { StackProject } from './stack-case.js';

/** The arguments of Node.js that the installed `troupe` command passes. */
export const troupeProgram = [
  ...readFileSync(path.join(ownRoot, 'cli', 'node-flags'), 'utf8')
    .trim()
    .split(' '),
  path.join(ownRoot, 'build', 'bundle', 'main.js'),
];

const timeout = ['--wait-timeout', String(Math.ceil(deadlineFor() / 1_000))];

const selection = (fileFlag: string, { files = [], profiles = [] }: StackProject): string[] => [
  ...files.flatMap((file) => [fileFlag, file]),
  ...profiles.flatMap((profile) => ['--profile', profile]),
];

export function composeTool(): Tool {
  const program = findCompose();
  if (!program) throw new Error("Docker Compose 5 is not on the PATH; conda-forge's docker-compose will do");
  const compose = (project: StackProject) => [...program, '-p', project.name, ...selection('-f', project)];
  return {
    program,
    projectLabel: 'com.docker.compose.project',
    deploy: (project, flags) => [...compose(project), 'up', '--wait', ...timeout, ...flags],
    exec: (project, service, command) => [...compose(project), 'exec', '-T', service, ...command],
    logs: (project, service) => [...compose(project), 'logs', '--no-log-prefix', service],
    remove: (project) => [...compose(project), 'down', '--volumes'],
  };
}

const stack = [process.execPath, ...troupeProgram, 'stack'];

export const troupeTool: Tool = {
  program: stack,
  projectLabel: labels.podNamespace,
  deploy: (project, flags) => [...stack, 'deploy', ...selection('-c', project), ...timeout, ...flags, project.name],
  exec: ({ name }, service, command) => [...stack, 'exec', '-T', name, service, ...command],
  logs: ({ name }, service) => [...stack, 'logs', '--no-log-prefix', name, service],
  remove: ({ name }) => [...stack, 'rm', '--volumes', name],
};
