// Uses the pages of the apps of AppsPageTests. Arguments: path of playwright-core, path of the browser, address
// with token, folder for pictures ("" for none).
import assert from "node:assert/strict";
import { markup, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 900 }, colorScheme: "dark" });
  const { errors, card, see, dialog, press, follow, tab, act, look, deploy, head, open } = stepsOf(page, pictures);

  await page.goto(address);
  await see("Apps", / up$/);
  await see("Last backup", /None|ago/);
  if (pictures) await page.screenshot({ path: `${pictures}/overview.png` });
  await page.click("nav a[href='/node']");
  await page.waitForSelector(".page[data-state=ready]");
  assert.doesNotMatch(await card("Objects").innerText(), /quil-apps/);
  await page.click("nav a[href='/apps']");
  await see(page.locator(".app-row", { hasText: "page-shop" }), "3 of 3");
  await follow(/^page-shop$/);
  await card("Usage").locator("canvas").nth(5).waitFor();
  const expected = {
    Overview: { Nodes: "Exception", Triggers: "page-files/in/", Jobs: "Succeeded" },
    Data: { "Actors": markup, "Oldest dead letters": markup },
    Variables: { "Variables": "API_KEY", "From app.conf": "LABEL" },
    Settings: { "Live version": "env.CARTS" },
    Logs: { Logs: markup },
  };
  for (const [name, cards] of Object.entries(expected)) {
    await tab(name);
    for (const [title, text] of Object.entries(cards))
      await see(title, text);
    assert.doesNotMatch(await page.content(), /canary/);
    await look(`wasm-${name.toLowerCase()}`);
  }
  for (const [text, found] of [["no such <line>", "No line matches"], ["<IMG", markup], ["", markup]]) {
    await page.getByLabel("Search").fill(text);
    await page.keyboard.press("Enter");
    await see("Logs", found);
  }

  await tab("Deploys");
  await see(deploy("Version 2"), /^Live$/);
  await act("Roll back: version 1");
  await see(deploy("Version 1"), /^Live$/);
  await tab("Settings");
  await act("Disable: Stop serving");
  await tab("Overview");
  await see("Triggers", "paused");
  await press("Enable");
  await see(head, "Running");

  // Neither an open dialog nor a late response of one app may reach the page of another.
  const heldAt = async app => {
    let release;
    const held = new Promise(resolve => release = resolve);
    await page.route(new RegExp(`/api/v1/apps/${app}`), route => held.then(() => route.continue()));
    return release;
  };
  await tab("Variables");
  await press("Add variables");
  const [releaseShop, releaseSite] = [await heldAt("page-shop"), await heldAt("page-site")];
  const late = await page.waitForRequest(/apps\/page-shop/);
  await open("/apps/page-site/variables");
  await see("Variables", "Loading…");
  assert.equal(await dialog.count(), 0);
  releaseShop();
  await late.response();
  releaseSite();
  await see("Variables", "No variables");
  assert.doesNotMatch(await page.innerText("main"), /page-shop|API_KEY/);
  await page.goBack();
  await see("Variables", "API_KEY");

  for (const [path, text] of [["/apps/absent", "There is no app named absent"], ["/apps/a_b", "No app can"]]) {
    await open(path);
    await see(page.locator("main"), text);
    assert.doesNotMatch(await page.innerText("main"), /page-s/);
  }

  await page.click("nav a[href='/events']");
  await see("History", "version 2 of the app page-shop");
  const event = { time: "2026-01-31T20:05:09Z", state: "opened", kind: markup, message: markup, fix: markup };
  await page.route(/network-events/, route => route.fulfill({ json: { items: [event], open: [event] } }));
  await see("Open incidents", markup);
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(errors, []);
});
