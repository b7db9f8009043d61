// Uses the Apps page with the apps of AppsPageTests. Arguments: path of playwright-core, path of the browser, address
// with token, folder for pictures ("" for none).
import assert from "node:assert/strict";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);
const markup = "<img src=x onerror=alert(1)>";

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 900 }, colorScheme: "dark" });
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const card = name => page.locator(".card", { has: page.getByRole("heading", { name, exact: true }) });
  const see = (name, text) => card(name).getByText(text).filter({ visible: true }).first().waitFor();
  const press = (name, within = page) => within.getByRole("button", { name, exact: true }).click();
  const row = card("Apps").locator("tr", { hasText: "page-shop" });

  await page.goto(address);
  await see("Apps", / up$/);
  await see("Last backup", /None|ago/);
  if (pictures) await page.screenshot({ path: `${pictures}/overview.png` });
  await page.click("nav a[href='/node']");
  await page.waitForSelector(".page[data-state=ready]");
  assert.doesNotMatch(await card("Objects").innerText(), /quil-apps/);
  await page.click("nav a[href='/apps']");
  await press("page-shop");
  for (const [name, text] of [["Log", markup], ["Actors", markup], ["Oldest dead letters", markup],
    ["Nodes", "Exception"], ["Versions", "2 (live)"], ["Triggers", "page-files/in/"], ["Jobs", "Succeeded"],
    ["Settings", "env.API_KEY"]])
    await see(name, text);
  await row.getByText("3 of 3").waitFor();
  assert.equal(await page.locator("main img").count(), 0);
  assert.doesNotMatch(await page.content(), /canary/);

  await card("Usage").locator("canvas").nth(5).waitFor();
  for (const [text, found] of [["no such <line>", "No line matches"], ["<IMG", markup], ["", markup]]) {
    await card("Log").getByRole("searchbox", { name: "search" }).fill(text);
    await page.keyboard.press("Enter");
    await see("Log", found);
  }

  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    if (pictures) await page.screenshot({ path: `${pictures}/apps-${width}.png`, fullPage: true });
  }

  await press("make live");
  await page.click("button[type=submit]");
  await see("Versions", "1 (live)");
  await press("disable", row);
  await page.click("button[type=submit]");
  await see("Triggers", "paused");
  await press("enable", row);
  await row.getByText("public").waitFor();

  let release;
  const held = new Promise(resolve => release = resolve);
  await page.route(/\/apps\/page-site/, route => held.then(() => route.continue()));
  await press("page-site");
  for (const name of ["Nodes", "Log", "Versions", "Jobs"])
    await see(name, "Loading…");
  release();
  for (const name of ["Log", "Triggers", "Actors", "Oldest dead letters", "Jobs"])
    await see(name, /^No /);
  await page.goBack();
  await card("page-shop").waitFor();

  await page.click("nav a[href='/events']");
  await see("History", "version 2 of the app page-shop");
  const event = { time: "2026-01-31T20:05:09Z", state: "opened", kind: markup, message: markup, fix: markup };
  await page.route(/network-events/, route => route.fulfill({ json: { items: [event], open: [event] } }));
  await see("Open incidents", markup);
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(errors, []);
});
