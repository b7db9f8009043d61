// Uses the Apps page with the process apps of AppsPageTests. The arguments are those of apps.mjs.
import assert from "node:assert/strict";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 900 }, colorScheme: "dark" });
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const card = name => page.locator(".card", { has: page.getByRole("heading", { name, exact: true }) });
  const see = (name, text) => card(name).getByText(text).filter({ visible: true }).first().waitFor();
  const press = name => page.getByRole("button", { name, exact: true }).click();

  await page.goto(address);
  await page.waitForSelector(".page[data-state=ready]");
  await page.click("nav a[href='/apps']");
  await press("page-server");
  await see("Settings", "npm start");
  for (const name of ["Database", "Actors", "Jobs"])
    assert.equal(await card(name).isVisible(), false, name);
  await press("scale");
  await page.getByLabel("instances", { exact: true }).and(page.locator("input")).fill("2");
  await page.click("button[type=submit]");
  await see("Instances", "web.2");
  await card("Apps").locator("tr", { hasText: "page-server" }).getByText("2 of 2, running").waitFor();

  await press("page-guestbook");
  for (const [name, text] of [["Database", "replicating"], ["Instances", "ready"], ["Log", "Applied migration 1"],
    ["Oldest dead letters", /^No /]])
    await see(name, text);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    if (pictures) await page.screenshot({ path: `${pictures}/processes-${width}.png`, fullPage: true });
  }
  assert.deepEqual(errors, []);
});
