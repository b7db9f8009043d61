// What the scripts of the pages share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const axe = readFileSync(`${process.argv[2]}/../axe-core/axe.min.js`, "utf8");

export const markup = "<img src=x onerror=alert(1)>";

/** Everything is done with the keyboard. `pictures` is a folder, or "" for none. */
export function stepsOf(page, pictures) {
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const card = name => page.locator(".card", { has: page.getByRole("heading", { name, exact: true }) });
  const placeOf = place => typeof place === "string" ? card(place) : place;
  const see = (place, text) => placeOf(place).getByText(text).filter({ visible: true }).first().waitFor();
  const dialog = page.getByRole("dialog");

  /** The name of a button in a row also names that row, as in "Delete: API_KEY". */
  const press = (name, place = page) => placeOf(place).getByRole("button", { name, exact: true }).press("Enter");
  const follow = (name, place = page) => placeOf(place).getByRole("link", { name }).first().press("Enter");

  async function tab(name) {
    await follow(name, page.locator(".tabs"));
    await ready();
  }

  /** Sets fields by their labels, and sends their form. */
  async function fill(values = {}, form = dialog) {
    for (const [label, value] of Object.entries(values)) {
      const field = form.getByLabel(label, { exact: true }).filter({ visible: true });
      if (typeof value === "boolean") await field.setChecked(value);
      else if (value.choice) await field.selectOption({ label: value.choice });
      else await field.fill(value);
    }
    await form.locator("button[type=submit]").filter({ visible: true }).first().press("Enter");
  }

  /** Opens a dialog, sends it, and waits for its success. */
  async function act(name, values) {
    await press(name);
    await fill(values);
    await dialog.waitFor({ state: "detached" });
  }

  /** At a phone's width too, nothing overflows, each field has a label, and no text has become an element.
   * Whatever a pointer can press has a control for the keyboard, and axe-core finds no serious fault. */
  async function look(name) {
    for (const [width, height] of [[390, 844], [1280, 800]]) {
      await page.setViewportSize({ width, height });
      await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve))));
      assert.deepEqual(await page.evaluate(() => {
        scrollTo(0, 0);
        const fields = [...document.querySelectorAll("main :is(input, select, textarea)")];
        const unnamed = fields.filter(one => one.labels.length === 0 && !one.ariaLabel);
        return [document.documentElement.scrollWidth, unnamed.length, document.querySelectorAll("main img").length];
      }), [width, 0, 0], name);
      const fullPage = await dialog.count() === 0;
      if (pictures) await page.screenshot({ path: `${pictures}/${name}-${width}.png`, fullPage });
    }
    await page.evaluate(axe);
    assert.deepEqual(await page.evaluate(faultsOfAccess), [], name);
    assert.deepEqual(errors, []);
  }

  /** Opens an address without loading the document again. */
  const open = path => page.evaluate(to => {
    history.pushState(null, "", to);
    dispatchEvent(new PopStateEvent("popstate"));
  }, path);

  const ready = () => page.waitForSelector(".page[data-state=ready]");

  /** Follows all links, and yields one address of each kind while it is open. So a new page needs no listing. */
  async function* everyPage() {
    const found = new Map([["/", "/"]]);
    for (const path of found.values()) {
      await open(path);
      await ready();
      for (const href of await page.locator("a[href^='/']").evaluateAll(links => links.map(link => link.href))) {
        const url = new URL(href);
        if (url.searchParams.size < 2 && !found.has(kindOf(url)))
          found.set(kindOf(url), url.pathname + url.search);
      }
      yield path;
    }
  }

  async function lookAtTabs(name) {
    for (const title of ["Deploys", "Logs", "Variables", "Data", "Settings", "Overview"]) {
      await tab(title);
      await look(`${name}-${title.toLowerCase()}`);
    }
  }

  const deploy = text => page.locator(".deploy", { hasText: text });
  const head = page.locator(".page-head");
  return {
    errors, card, see, dialog, press, follow, tab, fill, act, look, lookAtTabs, deploy, head, open, ready, everyPage,
  };
}

/** A name for the picture of an address. */
export const nameOf = path => path.replace(/=.*/, "").replace(/\W+/g, "-").slice(1) || "first";

const kindOf = url => url.pathname.replace(/\d+/g, "0") + [...url.searchParams.keys()].join();

async function faultsOfAccess() {
  const { violations } = await window.axe.run({ resultTypes: ["violations"], preload: false });
  const control = "a[href], button, input, select, summary";
  const mouseOnly = [...document.querySelectorAll("main :not(svg *)")].filter(one =>
    getComputedStyle(one).cursor === "pointer" && !one.closest(control) && !one.closest("tr")?.querySelector(control));
  return [
    ...violations.filter(one => ["serious", "critical"].includes(one.impact))
      .map(({ id, nodes: [node] }) => `${id}: ${node.html.slice(0, 200)} ${node.failureSummary}`),
    ...mouseOnly.map(one => `only for a pointer: ${one.outerHTML.slice(0, 200)}`),
  ];
}
