// Uses the page of the services. Arguments: path of playwright-core, path of the browser, address with token, folder
// for pictures ("" for none).
import assert from "node:assert";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);
await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1400, height: 1000 }, colorScheme: "dark" });
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const press = (name, within = page) => within.getByRole("button", { name, exact: true }).click();
  const row = text => page.locator("tr", { hasText: text }).first();
  const submit = async values => {
    for (const [label, value] of Object.entries(values))
      await page.getByLabel(label).fill(value);
    await page.click("button[type=submit]");
    await page.waitForSelector("form", { state: "detached" });
  };
  await page.goto(address);
  await page.waitForSelector(".pill:not(:empty)");
  await page.click("nav >> text=Services");
  await press("new queue");
  await submit({ name: "browser.fifo" });
  const markup = "<img src=x onerror=alert(1)>";
  await press("send", row("browser.fifo"));
  await submit({ message: markup });
  await press("peek", row("browser.fifo"));
  assert.equal(await page.textContent("pre"), markup);
  await press("receive", row("browser.fifo"));
  await submit({});
  assert.equal(await page.textContent("pre"), markup);
  const keys = page.locator("section", { has: page.getByRole("heading", { name: /^keys$/i }) });
  await press("new key", keys);
  await submit({ name: "browser" });
  await press("encrypt", row("alias/browser"));
  await submit({ text: "grüße" });
  const ciphertext = await keys.locator("pre").textContent();
  await press("decrypt", row("alias/browser"));
  await submit({ ciphertext });
  assert.equal(await keys.locator("pre").textContent(), "grüße");
  await press("disable", row("alias/browser"));
  await press("enable", row("alias/browser"));
  await press("new schedule");
  await submit({ name: "browser", queue: "browser.fifo" });
  await press("disable", row("default/browser"));
  await row("default/browser").getByText("never").waitFor();
  await press("new schedule");
  await submit({ name: "bell", topic: "sns/bell" });
  await row("default/bell").getByText("sns/bell").waitFor();
  await press("retain");
  await submit({ topic: "browser/state", message: markup });
  await row("browser/state").getByText(markup).waitFor();
  await press("remove", row("browser/state"));
  await submit({});
  await row("browser/state").waitFor({ state: "detached" });
  await press("new user");
  await submit({ name: "visitor" });
  await press("allow", row("visitor"));
  await submit({});
  await press("share", row("alias/browser"));
  await submit({ user: "visitor", operations: "encrypt decrypt" });
  await press("shares", row("alias/browser"));
  await keys.getByText("visitor: Encrypt, Decrypt").waitFor();
  await press("unshare", row("alias/browser"));
  await submit({ user: "visitor" });
  await press("shares", row("alias/browser"));
  await keys.getByText("The key has no grant.").waitFor();
  await press("policy", row("alias/browser"));
  const policy = JSON.parse(await keys.locator("pre", { hasText: "Statement" }).textContent());
  policy.Statement[0].Sid = "ByBrowser";
  await press("set policy", row("alias/browser"));
  await submit({ JSON: JSON.stringify(policy) });
  await press("policy", row("alias/browser"));
  await keys.getByText("ByBrowser").waitFor();
  await press("drop policy", row("visitor"));
  for (const width of [1400, 390]) {
    await page.setViewportSize({ width, height: 1000 });
    if (pictures)
      await page.screenshot({ path: `${pictures}/services-${width}.png`, fullPage: true });
    assert.ok(await page.evaluate(() => document.querySelector("main").scrollWidth <= innerWidth));
  }
  assert.deepEqual(errors, []);
});
