// Uses the pages of the services and the files. Arguments: path of playwright-core, path of the browser, address with
// token, folder for pictures ("" for none).
import assert from "node:assert";
import { withBrowser } from "./browser.mjs";

const [address, pictures] = process.argv.slice(4);
await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1400, height: 1000 }, colorScheme: "dark" });
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const press = (name, within = page.locator("main")) =>
    within.getByRole("button", { name: new RegExp(`^${name}(:|$)`) }).click();
  const dialog = page.getByRole("dialog");
  const shown = async () => {
    const text = await dialog.locator("pre").textContent();
    await page.keyboard.press("Escape");
    return text;
  };
  const row = text => page.locator("tr", { hasText: text }).first();
  const submit = async values => {
    for (const [label, value] of Object.entries(values))
      await dialog.getByLabel(new RegExp(`^${label}`)).fill(value);
    await page.click("dialog button[type=submit]");
    await page.waitForSelector("dialog form", { state: "detached" });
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
  assert.equal(await shown(), markup);
  await press("receive", row("browser.fifo"));
  await submit({});
  assert.equal(await shown(), markup);
  const keys = page.locator("section", { has: page.getByRole("heading", { name: /^keys$/i }) });
  await press("new key", keys);
  await submit({ name: "browser" });
  await press("encrypt", row("alias/browser"));
  await submit({ text: "grüße" });
  const ciphertext = await shown();
  await press("decrypt", row("alias/browser"));
  await submit({ ciphertext });
  assert.equal(await shown(), "grüße");
  await press("disable", row("alias/browser"));
  await submit({});
  await press("enable", row("alias/browser"));
  await press("new schedule");
  await submit({ name: "browser", target: "browser.fifo" });
  await press("disable", row("default/browser"));
  await row("default/browser").getByText("never").waitFor();
  await press("new schedule");
  await submit({ name: "bell", target: "sns/bell" });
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
  assert.match(await shown(), /SecretAccessKey/);
  await row("visitor").getByRole("button", { name: "revoke" }).waitFor();
  assert.equal(keysMade, 1);
  await press("share", row("alias/browser"));
  await submit({ user: "visitor", operations: "encrypt decrypt" });
  await press("shares", row("alias/browser"));
  assert.equal(await shown(), "visitor: Encrypt, Decrypt");
  await press("unshare", row("alias/browser"));
  await submit({ user: "visitor" });
  await press("shares", row("alias/browser"));
  assert.equal(await shown(), "The key has no grant.");
  await press("policy", row("alias/browser"));
  const policy = JSON.parse(await shown());
  policy.Statement[0].Sid = "ByBrowser";
  await press("set policy", row("alias/browser"));
  await submit({ policy: JSON.stringify(policy) });
  await press("policy", row("alias/browser"));
  assert.match(await shown(), /ByBrowser/);
  await press("drop policy", row("visitor"));
  for (const width of [1400, 390]) {
    await page.setViewportSize({ width, height: 1000 });
    if (pictures)
      await page.screenshot({ path: `${pictures}/services-${width}.png`, fullPage: true });
    assert.ok(await page.evaluate(() => document.querySelector("main").scrollWidth <= innerWidth));
  }

  await page.setViewportSize({ width: 1400, height: 1000 });
  await page.keyboard.press("Escape");
  await page.click("nav >> text=Files");
  const upload = async (content, replaces = false) => {
    await dialog.getByLabel("Files")
      .setInputFiles({ name: "report.txt", mimeType: "text/plain", buffer: Buffer.from(content) });
    await dialog.getByLabel("Replace what exists").setChecked(replaces);
    await page.click("dialog button[type=submit]");
  };
  const report = page.locator("tr", { has: page.getByText("report.txt", { exact: true }) });
  await press("new bucket");
  await submit({ name: "browser-files" });
  await press("keep versions", row("browser-files"));
  await press("suspend versioning", row("browser-files"));
  await submit({});
  await row("browser-files").getByText("Suspended").waitFor();
  await page.getByRole("link", { name: "browser-files" }).click();
  await page.getByLabel("Key prefix").fill("rep");
  await press("Find");
  await page.reload();
  await press("upload");
  await upload("one");
  await page.getByText("The upload is complete.").waitFor();
  await report.getByText("3 B").waitFor();
  await press("upload");
  await upload("other");
  await page.getByText("report.txt exists already").waitFor();
  await upload("another", true);
  await report.getByText("7 B").waitFor();
  const gone = { status: 404, json: { error: { message: "no such object" } } };
  await page.route("**/api/v1/object?*", route => route.fulfill(gone), { times: 1 });
  await press("download", report);
  await page.getByText("no such object").waitFor();
  await press("delete", report);
  await dialog.getByText("This is permanent.").waitFor();
  assert.deepEqual(errors, []);
});
