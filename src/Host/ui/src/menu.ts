import { FunctionComponent } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Actors } from "./actors";
import { onlyApps, session } from "./api";
import { Apps } from "./apps";
import { Chat } from "./chat";
import { Consensus } from "./consensus";
import { el, View } from "./dom";
import { Earnings } from "./earnings";
import { Events } from "./events";
import { Files } from "./files";
import { HolderDeals, HolderEarnings, HolderOffer } from "./holder";
import { Hosts } from "./hosts";
import { Journal } from "./journal";
import { Machines } from "./machines";
import { Market } from "./market";
import { Members } from "./members";
import { Mesh } from "./mesh";
import { NodePage } from "./node";
import { Overview } from "./overview";
import { Query } from "./query";
import { Services } from "./services";
import { Shards } from "./shards";
import { Storage } from "./storage";
import { Validators } from "./validators";

export interface Page { group: string; path: string; title: string; view: FunctionComponent }

/** The pages of this session. The first of all is at the root, and any other at its title in lower case. */
export function pages(): Page[] {
  if (onlyApps())
    return [{ group: "", path: "/apps", title: "Apps", view: Apps }];
  const groups: Record<string, Record<string, FunctionComponent>> = session.isHolder
    ? { Holder: { Earnings: HolderEarnings, Offer: HolderOffer, Deals: HolderDeals } } : {
      "": { Overview }, "Build": { Apps, Files, Services, Query, Chat },
      "Operate": { Members, Hosts, ...session.hasCluster && { Machines }, Events, Storage, Shards },
      "Earn": { Earnings, Market, Validators }, "Inspect": { Node: NodePage, Consensus, Mesh, Actors, Journal },
    };
  return Object.entries(groups)
    .flatMap(([group, views]) => Object.entries(views).map(([title, view]) => ({ group, title, view })))
    .map((page, at) => Object.assign(page, { path: at === 0 ? "/" : `/${page.title.toLowerCase()}` }));
}

/** The forms at /new are part of the page Apps. */
export function pageAt(path: string): Page {
  const top = `/${path.split("/")[1].replace(/^new$/, "apps")}`;
  return pages().find(one => one.path === top) ?? pages()[0];
}

/** The links to the pages, grouped by task. */
export function Menu({ current }: { current: string }): View {
  const menu = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const [row, link] = [menu.current!, menu.current!.querySelector<HTMLElement>("[aria-current]")!];
    row.scrollLeft = link.offsetLeft - (row.clientWidth - link.offsetWidth) / 2;
  }, [current]);
  return el("nav", { class: "menu", "aria-label": "Pages", ref: menu },
    [...Map.groupBy(pages(), one => one.group)].map(([group, links]) => el("section", {}, group && el("h2", {}, group),
      links.map(({ path, title }) => el("a", { href: path, "aria-current": path === current ? "page" : undefined },
        title)))));
}
