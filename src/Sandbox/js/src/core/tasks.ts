export interface Task {
  /** Only timers have one. */
  id?: number;
  dueAt: number;
  repeats?: boolean;
  /** Like an unreferenced timer of Node.js, it does not keep the event loop alive. */
  isUnreferenced?: boolean;
  run(): void;
}

interface Entry {
  task: Task;
  arrival: number;
}

const precedes = (a: Entry, b: Entry) => (a.task.dueAt - b.task.dueAt || a.arrival - b.arrival) < 0;

/** Timers and host calls in a binary heap, ordered by due time and then by arrival. */
export class TaskQueue {
  readonly #heap: Entry[] = [];
  /** A cleared timer leaves this at once, and the heap later. The engine's Map is slow for integer keys. */
  readonly #timers: Record<number, Task> = {};
  #arrivals = 0;

  /** When the next timer is due, or Infinity. */
  get nextTimer(): number {
    return Object.values(this.#timers).reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity);
  }

  add(task: Task): void {
    if (task.id) this.#timers[task.id] = task;
    const heap = this.#heap, entry = { task, arrival: this.#arrivals++ };
    let index = heap.length;
    for (let parent; index > 0 && precedes(entry, heap[parent = (index - 1) >> 1]); index = parent) {
      heap[index] = heap[parent];
    }
    heap[index] = entry;
  }

  remove(id: number): void {
    delete this.#timers[id];
  }

  some(matches: (task: Task) => boolean): boolean {
    return this.#heap.some(({ task }) => this.#isLive(task) && matches(task));
  }

  take(): Task | undefined {
    while (this.#heap.length > 0) {
      const task = this.#pop();
      if (!this.#isLive(task)) continue;
      if (task.id) this.remove(task.id);
      return task;
    }
    return undefined;
  }

  #isLive({ id }: Task): boolean {
    return !id || id in this.#timers;
  }

  #pop(): Task {
    const heap = this.#heap, { task } = heap[0], last = heap.pop()!;
    let index = 0;
    for (let child = 1; child < heap.length; index = child, child = 2 * child + 1) {
      if (child + 1 < heap.length && precedes(heap[child + 1], heap[child])) child++;
      if (precedes(last, heap[child])) break;
      heap[index] = heap[child];
    }
    if (heap.length > 0) heap[index] = last;
    return task;
  }
}
