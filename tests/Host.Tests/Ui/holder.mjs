// Looks at the pages of a holder. The arguments are those of apps.mjs.
import assert from "node:assert/strict";
import { nameOf, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 800 } });
  const { see, look, open, ready, everyPage } = stepsOf(page, pictures);
  await page.goto(address.split("#")[0]);
  await see("Sign in", "admin token");
  await page.goto(address);
  await ready();
  const paths = [];
  for await (const path of everyPage()) {
    paths.push(path);
    await look(`holder-${nameOf(path)}`);
  }
  assert.deepEqual(paths, ["/", "/offer", "/deals"]);
  await open("/offer");
  await see("Disk", "h1");
  assert.equal(await page.evaluate(async () => (await fetch("/api/v1/holder")).status), 401);
});
