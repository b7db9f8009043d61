// Prints each page with the median milliseconds from the start of its loading to its first rows, for
// dashboard-scale.sh. The arguments are Chromium's path, a link to the dashboard, and the number of app actors.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const [executablePath, link, actors] = process.argv.slice(2);
const { chromium } = createRequire(import.meta.url)("../src/Host/ui/node_modules/playwright-core");
const rounds = 7;

/** App actors stop when they are idle, so their page comes first. */
const firstRows = {
  "/actors": "tr[data-path]", "/apps": ".app-row", "/apps/app-1": ".tabs", "/files?bucket=many": ".stack tbody td + td",
  "/": ".page[data-state=ready]", "/node": ".page[data-state=ready]", "/shards": ".page[data-state=ready]",
  "/services": ".page[data-state=ready]", "/storage": ".page[data-state=ready]",
};

const browser = await chromium.launch({ executablePath, args: ["--disable-background-networking"] });
try {
  const page = await browser.newPage({ bypassCSP: true });
  await page.goto(link);
  await page.waitForSelector(".page[data-state=ready]");
  for (const [path, selector] of Object.entries(firstRows)) {
    const times = [];
    while (times.length < rounds) {
      await page.goto(new URL(path, link).href, { waitUntil: "commit" });
      const time = await page.waitForFunction(`document.querySelector("${selector}") && performance.now()`);
      times.push(await time.jsonValue());
    }
    console.log(path, Math.round(times.toSorted((a, b) => a - b)[rounds >> 1]));
    if (path === "/actors") {
      const answer = page.waitForResponse(/actors\?path=.*app-1/);
      await page.goto(new URL("/actors?below=/user/os/apps/app-1", link).href);
      const { children } = await (await answer).json();
      assert.ok(children.reduce(addChildren, 0) >= Number(actors), "some actors were idle for too long");
    }
  }
} finally {
  await browser.close();
}

/** @type {(sum: number, actor: { childCount: number }) => number} */
function addChildren(sum, actor) {
  return sum + actor.childCount;
}
