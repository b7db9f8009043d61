export interface Task {
  /** Only timers have one. */
  id?: number;
  dueAt: number;
  repeats?: boolean;
  /** Like an unreferenced timer of Node.js, it does not keep the event loop alive. */
  isUnreferenced?: boolean;
  run(): void;
}

/** Timers and host calls, ordered by due time and then by arrival. */
export class TaskQueue {
  #tasks: Task[] = [];

  add(task: Task): void {
    this.#tasks.splice(this.#tasks.findLastIndex(other => other.dueAt <= task.dueAt) + 1, 0, task);
  }

  remove(id: number): void {
    const index = this.#tasks.findIndex(task => task.id === id);
    if (index >= 0) this.#tasks.splice(index, 1);
  }

  some(matches: (task: Task) => boolean): boolean {
    return this.#tasks.some(matches);
  }

  take(): Task | undefined {
    return this.#tasks.shift();
  }
}
