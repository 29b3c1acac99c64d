/** Situations from bug reports against Compose and other implementations of its specification. */
import { type OwnCases, web } from '../own-case.js';

export const reported: OwnCases = {
  // docker/compose#9799
  'a .env with only a byte order mark': web('', { tree: { '.env': '\ufeff' } }),
  // docker/compose#9938
  'escaped quotes before a comment': web('env_file: a.env', {
    tree: { 'a.env': `A="a #b"#c\nB="a#\\"b\\""#c\nC='a#"b"'#c\nD='a#\\'b\\''#c\n` },
  }),
  // docker/compose#8964, docker/compose#9529, docker/for-win#12344
  'unquoted values with spaces and equals signs': web('env_file: a.env', {
    tree: { 'a.env': '#\nLOGIN=ssh app@db\njava.options=-Xmx1g -Dmode=fast\n' },
  }),
  // docker/compose#13346
  '!override in the middle of an extends chain': {
    tree: {
      'compose.yaml': `
services:
  a: {image: a, depends_on: [one]}
  b: {extends: a, depends_on: !override [two]}
  c: {extends: b, depends_on: [three]}
  one: {image: one}
  two: {extends: one}
  three: {image: three}
`,
    },
  },
  // containers/podman-compose#1434
  '!override of dependencies': web('depends_on: [none]', {
    tree: { 'compose.override.yaml': 'services: {web: {depends_on: !override [db]}, db: {image: db}}' },
  }),
  // containers/podman-compose#465, containers/podman-compose#703
  'two services that extend one in another directory': {
    tree: {
      'compose.yaml': `
services:
  a: {extends: {file: ../lib/base.yml, service: base}, volumes: [./a:/a]}
  b: {extends: {file: ../lib/base.yml, service: base}, volumes: [./b:/data]}
`,
      '../lib/base.yml': 'services: {base: {image: base, volumes: [./data:/data]}}',
    },
  },
  // containers/podman-compose#1392
  'a later file that changes the command of an included service': {
    tree: {
      'a.yml': 'include: [job.yml]',
      'job.yml': 'services: {job: {image: job, command: [run, some]}}',
      'b.yml': 'services: {job: {command: [run, all]}}',
    },
    files: ['a.yml', 'b.yml'],
  },
};
