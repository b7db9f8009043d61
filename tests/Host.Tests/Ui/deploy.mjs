// Does the daily work on the Apps page. The arguments are those of apps.mjs, with an address without a token, and then
// an admin token and an app that has data and two versions. Without an app, it deploys the Compose file that it pastes.
// REPOSITORY may have the URL and the token of a Git repository to deploy.
import assert from "node:assert/strict";
import { withBrowser } from "./browser.mjs";

const [address, pictures, token, given] = process.argv.slice(4);
const app = given ?? "pasted";
const markup = "<img src=x onerror=alert(1)>";
const compose = `services:
  web:
    image: busybox
    command: sh -c 'echo "greeting $$GREETING"; date >>/www/index.html; exec httpd -f -p 80 -h /www'
    environment: ["KEY=\${SERVICE_PASSWORD_WEB:?}", "URL=\${SERVICE_URL_WEB:?}"]
    init: true
    ports: ["80:80"]
    volumes: ["pages:/www"]
`;

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 900 }, timezoneId: "UTC", ignoreHTTPSErrors: true });
  const errors = [];
  page.on("pageerror", error => errors.push(String(error)));
  const card = name => page.locator(".card", { has: page.getByRole("heading", { name, exact: true }) });
  const see = (name, text) => card(name).getByText(text).filter({ visible: true }).first().waitFor();
  const press = (name, button) => card(name).getByRole("button", { name: button, exact: true }).first().press("Enter");

  /** Types into the form that has the focus, with only the keyboard. A null leaves a field as it is. */
  async function fill(...values) {
    for (const value of values) {
      if (value !== null) {
        await page.keyboard.press("Control+a");
        await page.keyboard.insertText(value);
      }
      await page.keyboard.press("Tab");
    }
    // A confirmation begins at its close button.
    if (values.length === 0) await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Enter");
  }

  async function look(name) {
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 900 });
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, name);
      await page.evaluate(() => scrollTo(0, 0));
      if (pictures) await page.screenshot({ path: `${pictures}/${name}-${width}.png`, fullPage: true });
    }
  }

  await page.goto(`${address}/apps?app=${app}`);
  await page.getByLabel("admin token").focus();
  await fill("wrong");
  await see("Sign in", "invalid");
  await look("sign-in");
  await page.getByLabel("admin token").focus();
  await fill(token);
  await page.waitForSelector(".page[data-state=ready]");
  await look("apps");
  // The server of an app on another port receives the cookie, and nothing else.
  assert.deepEqual(await page.evaluate(async () =>
    [(await fetch("/api/v1/apps")).status, (await (await fetch("/api/v1/session")).json()).csrf]), [401, ""]);

  if (process.env.REPOSITORY) {
    const [url, secret] = process.env.REPOSITORY.split(" ");
    await press("Apps", "new from an image");
    await fill("pulled", null, "busybox", "/data");
    await see("Apps", "deploy this plan");
    await look("image");
    await press("Apps", "new from Git");
    await fill("linked", null, url, null, "wrong", null, null);
    await see("Apps", "needs a valid token");
    await look("git-failed");
    await fill(null, null, null, null, secret, null, null);
    await press("Apps", "deploy this plan");
    await see("Apps", "of linked: deployed");
    await look("git");
  }

  await press("Apps", "new from Compose");
  await fill("pasted", null, null, `services: {web: {image: "\${MISSING:?${markup}}"}}`, null);
  await see("Apps", "of pasted: failed");
  assert.ok((await card("Apps").getByLabel("build log").textContent()).includes(markup));
  await look("failed");
  await card("Apps").locator("textarea").first().focus();
  await fill(compose, null);
  await see("Apps", "deploy this plan");
  await look("plan");
  if (!given) {
    await press("Apps", "deploy this plan");
    await see("Apps", "of pasted: running");
    await look("busy");
    await see("Apps", "of pasted: deployed");
    await card("Builds").getByRole("row", { name: /^pasted \d+ deployed/ }).getByText("redeploy").press("Enter");
    await fill(null);
    await see("Builds", "of pasted: deployed");
  }

  await press("Apps", app);
  await press("Variables", "set variables");
  await fill(`# two at once\nGREETING="${markup}"\nexport OTHER=canary`);
  await see("Variables", /^OTHER$/);
  await see("Log", `greeting ${markup}`);
  for (const [label, value] of [["until", "2001-01-01T00:00"], ["service", "web"]]) {
    const field = card("Log").getByLabel(label);
    for (const text of [value, ""]) {
      await field.fill(text);
      await field.press("Enter");
      await see("Log", text.startsWith("2001") ? "No line matches" : `greeting ${markup}`);
    }
  }
  await press("Domains", "add a domain");
  await fill(`www.${app}.test`);
  await card("Domains").getByRole("row", { name: `www.${app}.test` }).waitFor();
  await press("Versions", "make live");
  await fill();
  await see("Versions", "1 (live)");

  await press("Access and data", "restore");
  await page.getByLabel("local time").fill(new Date().toISOString().slice(0, 19).replace(/:00$/, ""));
  await page.getByLabel("type the app's name").focus();
  await fill(app);
  await see("Access and data", "undo the restore");
  await look("app");
  assert.equal(await page.locator("main img").count(), 0);
  assert.ok(!(await page.content()).includes("canary"));

  await press("Access and data", "remove");
  await page.keyboard.press("ArrowDown");
  await fill(null, app);
  await card("Apps").getByRole("button", { name: app, exact: true }).waitFor({ state: "detached" });
  if (given) {
    const draft = card("Latest builds").getByRole("row", { name: /^pasted / });
    await draft.getByRole("button", { name: "discard" }).press("Enter");
    await fill();
    await draft.waitFor({ state: "detached" });
  }
  await page.getByRole("button", { name: "sign out" }).press("Enter");
  await see("Sign in", "admin token");
  assert.deepEqual(await page.context().cookies(), []);
  assert.deepEqual(errors, []);
});
