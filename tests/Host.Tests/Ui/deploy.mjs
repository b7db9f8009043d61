// Does the daily work on an app's page. The arguments are those of apps.mjs, with an address without a token, and then
// an admin token and an app that has data and two versions. Without an app, it deploys the Compose file that it pastes.
// REPOSITORY may have the URL and the token of a Git repository to deploy.
import assert from "node:assert/strict";
import { markup, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures, token, given] = process.argv.slice(4);
const app = given ?? "pasted";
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
  const { errors, card, see, dialog, press, follow, tab, fill, act, look, deploy, head } = stepsOf(page, pictures);
  const [main, plan] = [page.locator("main"), page.locator(".plan:visible")];
  const openList = () => page.locator("nav a[href='/apps']").press("Enter");

  await page.goto(`${address}/apps/${app}`);
  await fill({ "admin token": "wrong" }, main);
  await see("Sign in", "invalid");
  await look("sign-in");
  await fill({ "admin token": token }, main);
  await page.waitForSelector(".page[data-state=ready]");
  assert.equal(page.url(), `${address}/apps/${app}`);
  // The server of an app on another port receives the cookie, and nothing else.
  assert.deepEqual(await page.evaluate(async () =>
    [(await fetch("/api/v1/apps")).status, (await (await fetch("/api/v1/session")).json()).csrf]), [401, ""]);

  await openList();
  await follow("New app");
  if (process.env.REPOSITORY) {
    const [url, secret] = process.env.REPOSITORY.split(" ");
    await follow(/^Image/);
    await fill({ "Name": "pulled", "Image": "busybox", "Folders to keep": "/data" }, main);
    await see(plan, "Deploy this plan");
    await look("image");
    await follow("Git repository");
    await fill({ "Name": "linked", "Repository URL": url, "Read-only token": "wrong" }, main);
    await see(main, "needs a valid token");
    await look("git-failed");
    await fill({ "Read-only token": secret }, main);
    await see(plan, "Deploy this plan");
    await look("git");
    await press("Deploy this plan");
    await see(deploy("build 2"), /^Live$/);
    await page.goBack();
  }

  await follow("Compose file");
  await fill({ "Name": "pasted", "Compose file": `services: {web: {image: "\${MISSING:?${markup}}"}}` }, main);
  await see(plan, /^Failed$/);
  await see(page.getByRole("log"), markup);
  await look("plan-failed");
  await fill({ "Compose file": compose }, main);
  await see(plan, "Deploy this plan");
  await look("plan");
  if (!given) {
    await press("Deploy this plan");
    await see(deploy("build 3"), /^Live$/);
    await act("Redeploy: version 1");
    await see(deploy("build 4"), /^Live$/);
    await tab("Variables");
    await press("Reveal: SERVICE_PASSWORD_WEB");
    await see(dialog, /^\w{16,}$/);
    await page.keyboard.press("Escape");
  }

  await openList();
  await look("apps");
  await follow(new RegExp(`^${app}$`));
  await tab("Variables");
  // A dialog takes the focus, keeps a faulty text, and gives the focus back.
  await press("Add variables");
  await page.keyboard.insertText("no value");
  await fill();
  await see(dialog, "line 1 is not NAME=value");
  await fill({ Variables: `# two at once\nGREETING="${markup}"\nexport OTHER=canary` });
  await see("Variables", /^OTHER$/);
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "Add variables");
  assert.ok(!(await page.content()).includes("canary"));
  await tab("Logs");
  await see("Logs", `greeting ${markup}`);
  for (const [label, value] of [["Until", "2001-01-01T00:00"], ["Service", "web"]]) {
    const field = card("Logs").getByLabel(label);
    for (const text of [value, ""]) {
      await field.fill(text);
      await field.press("Enter");
      await see("Logs", text.startsWith("2001") ? "No line matches" : `greeting ${markup}`);
    }
  }
  await tab("Settings");
  await act("Add a domain", { Domain: `https://www.${app}.test/` });
  await see("Domains", new RegExp(`^www.${app}.test$`));
  await act("Add a domain", { "Domain": `*.${app}.test`, "Redirect to": `www.${app}.test` });
  await see("Domains", `Redirects to www.${app}.test`);
  await act("Replace: Error page", { HTML: "<p>Sorry" });
  await see("Outages", "Your own");
  await tab("Deploys");
  await act("Roll back: version 1");
  await see(deploy("version 1"), /^Live$/);

  await tab("Data");
  const now = new Date().toISOString().slice(0, 19).replace(/:00$/, "");
  await act("Restore", { "Local time": now, "Type the app's name": app });
  await page.reload();
  await see(main, "Undo the restore");
  await look("restored");

  await tab("Settings");
  await act("Remove: The app", { "Delete its data too": true, "Type the app's name": app });
  await page.waitForURL("**/apps");
  await page.waitForSelector(".page[data-state=ready]");
  assert.equal(await page.getByRole("link", { name: app, exact: true }).count(), 0);
  if (given) {
    await follow(/^pasted$/);
    await see(head, "Not deployed yet");
    await see("Last deploy", "Plan 2");
    await tab("Settings");
    await act("Discard: The draft");
    await page.waitForURL("**/apps");
    await page.waitForSelector(".page[data-state=ready]");
    assert.equal(await page.getByRole("link", { name: "pasted", exact: true }).count(), 0);
  }
  await press("sign out");
  await see("Sign in", "admin token");
  assert.deepEqual(await page.context().cookies(), []);
  assert.deepEqual(errors, []);
});
