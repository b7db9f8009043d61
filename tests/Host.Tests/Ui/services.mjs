// Uses the pages of the services and the files. Arguments: path of playwright-core, path of the browser, address with
// token, folder for pictures ("" for none).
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
  await row("visitor").getByRole("button", { name: "drop policy" }).waitFor();
  await press("allow", row("visitor"));
  await submit({ actions: "sqs:SendMessage" });
  await row("visitor").getByText("quil, quil-2").waitFor();
  let keysMade = 0;
  page.on("request", request => keysMade += Number(request.url().endsWith("CreateAccessKey")));
  await row("visitor").getByRole("button", { name: "new key" }).dblclick();
  await row("visitor").getByRole("button", { name: "revoke" }).waitFor();
  assert.equal(keysMade, 1);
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

  await page.setViewportSize({ width: 1400, height: 1000 });
  await page.click("nav >> text=Files");
  const choose = async (click, content) => {
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), click()]);
    await chooser.setFiles({ name: "report.txt", mimeType: "text/plain", buffer: Buffer.from(content) });
  };
  const report = page.locator("tr", { has: page.getByText("report.txt", { exact: true }) });
  await press("new bucket");
  await submit({ name: "browser-files" });
  await press("keep versions", row("browser-files"));
  await press("suspend versioning", row("browser-files"));
  await row("browser-files").getByText("Suspended").waitFor();
  await press("find", row("browser-files"));
  await submit({ "key prefix": "rep" });
  await choose(() => press("upload"), "one");
  await report.getByText("3 B").waitFor();
  await choose(() => press("upload"), "other");
  await page.getByText("report.txt exists already").waitFor();
  await press("replace", report);
  await choose(() => page.click("button[type=submit]"), "another");
  await report.getByText("7 B").waitFor();
  await press("objects", row("browser-files"));
  await page.getByRole("heading", { name: "Objects in" }).waitFor();
  await press("delete", report);
  await page.getByText("report.txt: this is permanent").waitFor();
  assert.deepEqual(errors, []);
});
