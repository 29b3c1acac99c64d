import test from 'ava';
import type { SlabEntry } from '../../../../runtime/views/cache-entry.js';
import { SortedEntries } from '../../../../runtime/views/sorted-entries.js';

class CountedEntries extends Map<string, SlabEntry> {
  reads = 0;
  override get(key: string): SlabEntry | undefined {
    this.reads++;
    return super.get(key);
  }
}

const anEntry = (key: string) => ({ key }) as SlabEntry;

test('changes are merged in order, and short-lived keys do not accumulate between lists', (t) => {
  const order = new SortedEntries();
  const entries = new CountedEntries();
  const put = (key: string) => {
    entries.set(key, anEntry(key));
    order.touch(key);
  };
  const listed = () => order.sorted(entries).map(({ key }) => key);
  put('b');
  t.deepEqual(listed(), ['b']);
  for (let i = 0; i < 500; i++) {
    put(`pod-${i}`);
    entries.delete(`pod-${i}`);
    order.touch(`pod-${i}`);
  }
  put('c');
  put('a');
  entries.reads = 0;
  t.deepEqual(listed(), ['a', 'b', 'c']);
  t.true(entries.reads <= 32, `${entries.reads} keys had accumulated`);
  put('aa');
  entries.delete('b');
  order.touch('b');
  t.deepEqual(listed(), ['a', 'aa', 'c']);
});
