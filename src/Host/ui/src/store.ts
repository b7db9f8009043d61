import { useLayoutEffect, useState } from "preact/hooks";

/** A value outside the tree of components. Those that use it are drawn again when it is set. */
export class Store<T> {
  private readonly listeners = new Set<() => void>();

  constructor(public value: T) {}

  set(value: T): void {
    this.value = value;
    this.listeners.forEach(listener => listener());
  }

  use(): T {
    const [[, setSeen], drawn] = [useState<object>(), this.value];
    useLayoutEffect(() => {
      const listener = () => setSeen({});
      this.listeners.add(listener);
      // The effects of children run first, and may have set it.
      if (this.value !== drawn)
        listener();
      return () => void this.listeners.delete(listener);
    }, [this]);
    return drawn;
  }
}
