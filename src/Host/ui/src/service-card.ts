/** Lists of resources, with the actions for each. */
import { h } from "preact";
import { useState } from "preact/hooks";
import { Action } from "./action";
import { post, readMilliseconds } from "./api";
import { useData } from "./data";
import { buttons } from "./dialogs";
import { button, Child, el, table, textOf, View } from "./dom";
import { section } from "./widgets";

export interface Listing<T> {
  title: string;
  columns: string[];
  empty: string;
  cells(item: T): Child[];
  /** Only if the first cell does not identify an item. */
  key?(item: T): string;
  acts?(item: T): Action[];
  add?: Action;
}

export interface PagedListing<T> extends Listing<T> {
  /** The list operation, its result field and more input, or a function that returns a page and the next's token. */
  from: [string, string, object?] | ((page: unknown) => Promise<[T[], unknown?]>);
  /** The pause between polls in milliseconds. */
  every?: number;
  hidesEmpty?: boolean;
}

/** Calls an operation of a service. None of them waits for long. */
export const call = <T>(operation: string, input: object = {}) => post<T>(`os/${operation}`, input, readMilliseconds);

export function listCard<T>(listing: Listing<T>, items: T[] | undefined, ...rest: Child[]): View {
  const { title, columns, empty, acts, add } = listing;
  const rows = items?.map(item => {
    const cells = listing.cells(item);
    const tools = acts ? [el("div", { class: "acts" }, buttons(acts(item), textOf(cells[0])))] : [];
    return { cells: [...cells, ...tools], key: listing.key?.(item) };
  });
  return section(title, add && buttons([add]), table(acts ? [...columns, ""] : columns, rows, empty), ...rest);
}

/** A list that fetches its own pages. Another title begins anew. */
export const pagedCard = <T>(listing: PagedListing<T>) => h(PagedCard<T>, { listing, key: listing.title });

function PagedCard<T>({ listing }: { listing: PagedListing<T> }): Child {
  const { from, every, hidesEmpty } = listing;
  const [page, setPage] = useState<unknown>(undefined);
  const [items, next] = useData(JSON.stringify([page]), async (): Promise<[T[], unknown?]> => {
    if (typeof from === "function")
      return from(page);
    const answer = await call<Record<string, unknown>>(from[0], { NextToken: page, Marker: page, ...from[2] });
    return [(answer[from[1]] ?? []) as T[], answer.NextToken ?? answer.NextMarker ?? answer.Marker];
  }, { every }).value ?? [];
  return (!hidesEmpty || Boolean(items?.length)) && listCard(listing, items, el("div", { class: "buttons" },
    Boolean(page) && button("First page", () => setPage(undefined)),
    Boolean(next) && button("Next page", () => setPage(next))));
}
