import { Store } from "./store";

/** A loss that shows only in the middle of an action, and needs the user's consent. `yes` and `no` name the buttons. */
export interface Question { title: string; loss: string; yes: string; no: string }

export const question = new Store<(Question & { answer(agrees: boolean): void }) | undefined>(undefined);

export async function agreesTo(asked: Question): Promise<boolean> {
  return question.value === undefined
    && new Promise<boolean>(answer => question.set({ ...asked, answer })).finally(() => question.set(undefined));
}
