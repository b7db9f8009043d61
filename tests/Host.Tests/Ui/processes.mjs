// Uses the pages of the process apps of AppsPageTests. The arguments are those of apps.mjs.
import assert from "node:assert/strict";
import { stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1366, height: 768 }, colorScheme: "dark" });
  const { card, see, press, follow, tab, act, look } = stepsOf(page, pictures);

  await page.goto(address);
  await page.waitForSelector(".page[data-state=ready]");
  await page.click("nav a[href='/apps']");
  await follow(/^page-server$/);
  await act("Scale", { Instances: "2" });
  await see("Instances", "web.2");
  assert.equal(await card("Jobs").isVisible(), false);
  await tab("Settings");
  await see("Live version", "npm start");
  await tab("Data");
  await see("Data", "no database or volume");
  assert.equal(await card("Actors").isVisible(), false);
  await page.click("nav a[href='/apps']");
  await see(page.locator(".app-row", { hasText: "page-server" }), "2 of 2 instances");
  await look("list");

  await follow(/^page-guestbook$/);
  await see("Instances", "ready");
  await look("processes");
  await tab("Logs");
  await see("Logs", "Applied migration 1");
  await tab("Data");
  await see("Database", "replicating");
  const [download] = await Promise.all([page.waitForEvent("download"), press("Download")]);
  assert.match(String((await (await download.createReadStream()).toArray())[0]), /^SQLite format 3/);
});
