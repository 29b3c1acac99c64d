/** Runs several test files in one process, one test at a time (tools/test-runner/test-groups.ts). */
import { registerHooks } from 'node:module';
import test from 'ava';

type Declaration = [title: string, ...rest: unknown[]];

const declared: { isSkipped: boolean; declaration: Declaration }[] = [];
const collect =
  (isSkipped: boolean) =>
  (...declaration: Declaration) =>
    void declared.push({ isSkipped, declaration });

/** Replaces ava's `test` in those files. ava accepts no declaration after the first `await`, so they are collected. */
// oxlint-disable-next-line import/no-default-export -- The files import it as the default, like ava.
export default Object.assign(collect(false), { serial: collect(false), skip: collect(true), macro: test.macro });

/** `names` are paths without `.test.js`, relative to the directory that has the name of the file `group`. */
export async function runTogether(group: string, names: readonly string[]): Promise<void> {
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === 'ava' ? { url: import.meta.url, shortCircuit: true } : next(specifier, context),
  });
  const tests: typeof declared = [];
  for (const name of names) {
    await import(group.replace(/\.test\.mjs$/, `/${name}.test.js`));
    if (declared.length === 0) throw new Error(`${name}.test.ts declares no test`);
    for (const { isSkipped, declaration } of declared.splice(0)) {
      const [title, ...rest] = declaration;
      if (typeof title !== 'string') throw new Error(`a test of ${name}.test.ts has no title`);
      tests.push({ isSkipped, declaration: [[...name.split('/'), title].join(' › '), ...rest] });
    }
  }
  for (const { isSkipped, declaration } of tests)
    Reflect.apply(isSkipped ? test.serial.skip : test.serial, undefined, declaration);
}
