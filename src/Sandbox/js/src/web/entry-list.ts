export type Entry<Value> = [name: string, value: Value];

/** The ordered pairs of a FormData or URLSearchParams, with an index so that no loop over them is quadratic. */
export class EntryList<Value> {
  #list: Entry<Value>[] = [];
  #index?: Map<string, Entry<Value>[]>;
  /** These stay in the list until it is next read. */
  #removed?: Set<Entry<Value>>;

  get size() { return this.#list.length - (this.#removed?.size ?? 0); }

  get list(): Entry<Value>[] {
    if (this.#removed) this.#list = this.#list.filter(entry => !this.#removed!.has(entry));
    this.#removed = undefined;
    return this.#list;
  }

  set list(list: Entry<Value>[]) {
    this.#list = list;
    this.#index = this.#removed = undefined;
  }

  get(name: string) { return this.#named(name)?.[0]?.[1] ?? null; }
  getAll(name: string) { return this.#named(name)?.map(entry => entry[1]) ?? []; }

  append(name: string, value: Value): void {
    const entry: Entry<Value> = [name, value];
    this.#list.push(entry);
    const named = this.#index?.get(name);
    if (named) named.push(entry);
    else this.#index?.set(name, [entry]);
  }

  set(name: string, value: Value): void {
    const first = this.#named(name)?.[0];
    if (!first) return this.append(name, value);
    first[1] = value;
    this.delete(name, entry => entry !== first);
  }

  delete(name: string, matches: (entry: Entry<Value>) => boolean = () => true): void {
    const named = this.#named(name);
    if (!named) return;
    for (const entry of named.filter(matches)) (this.#removed ??= new Set()).add(entry);
    this.#index!.set(name, named.filter(entry => !matches(entry)));
  }

  /** Sees the changes that are made while it runs. */
  * entries(): Generator<Entry<Value>, undefined> {
    for (let index = 0, entry; (entry = this.list[index]); index++) yield [entry[0], entry[1]];
  }

  #named(name: string): Entry<Value>[] | undefined {
    return (this.#index ??= Map.groupBy(this.#list, entry => entry[0])).get(name);
  }
}
