// Deploys a connected repository with a preview, and a Compose file with a database. The arguments are those of
// apps.mjs, and then the only URL that builds may reach, and an empty folder.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";
import { serveOrigins } from "./origins.mjs";

const [address, pictures, origin, folder] = process.argv.slice(4);
const image = `${new URL(origin).host}/tools`;
const compose = `services:
  web:
    image: ${image}
    entrypoint: [busybox, sh, -c]
    command:
      - |
        until busybox printf 'INCR starts\\r\\nQUIT\\r\\n' | busybox nc db 6379 >/index.html
        do busybox sleep 1; done
        exec busybox httpd -f -p 80 -h /
    init: true
    ports: ["80:80"]
    depends_on: [db]
  db:
    image: ${image}
    command: [redis-server, --dir, /data, --appendonly, "yes", --appendfsync, always, --protected-mode, "no"]
    volumes: ["rows:/data"]
volumes: { rows: {} }
`;

const git = (...words) => execFileSync("git", ["-c", "user.email=a@example.org", "-c", "user.name=a", ...words],
  { cwd: `${folder}/site`, env: { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null" }, stdio: "pipe" });

function commit(branch, text) {
  git("checkout", "-B", branch);
  writeFileSync(`${folder}/site/index.html`, text);
  git("add", ".");
  git("commit", "-m", text);
}

mkdirSync(`${folder}/site`, { recursive: true });
git("init");
commit("main", "first words");
await serveOrigins(origin, folder);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 800 } });
  const { errors, see, dialog, press, follow, tab, fill, act, look, deploy, head, open, ready } =
    stepsOf(page, pictures);
  const [main, plan] = [page.locator("main"), page.locator(".plan:visible")];
  const visit = async httpCredentials => {
    const visitor = await newPage({ httpCredentials });
    const response = await visitor.goto(await head.getByRole("link", { name: /^http/ }).textContent());
    return response.text();
  };
  await page.goto(address);
  await ready();

  await open("/new/git");
  await fill({ "Name": "linked", "Repository URL": `${origin}/absent` }, main);
  await see(page.locator(".form-trouble"), /./);
  await fill({ "Repository URL": `${origin}/site` }, main);
  await see(plan, "Deploy this plan");
  await look("repository-plan");
  await press("Deploy this plan");
  await see(deploy("first words"), /^Live$/);
  assert.equal(await visit(), "first words");

  await tab("Settings");
  await act("Turn on: Previews");
  await press("Password: Previews");
  const password = await dialog.locator("pre").textContent();
  await page.keyboard.press("Escape");
  await press("Webhook: Repository");
  const [hook, secret] = await dialog.locator("pre").allTextContents();
  await page.keyboard.press("Escape");
  // The first listing with previews only notes the branches, and a push may come before or after it.
  const hooks = setInterval(() => {
    commit("idea", `other words ${Date.now()}`);
    void page.request.post(hook, { headers: { "x-gitlab-token": secret }, data: {} });
  }, 4000);
  await see("Previews", "Branch idea").finally(() => clearInterval(hooks));
  await follow(/^linked-idea/);
  await see(head, "Preview of");
  await see(deploy("other words"), /^Live$/);
  await look("preview");
  assert.match(await visit({ username: "a", password }), /^other words/);
  await follow(/^linked$/, head);
  await tab("Settings");
  await act("Remove: The app", { "Type the app's name": "linked" });

  await open("/new/compose");
  await fill({ "Name": "counted", "Compose file": compose }, main);
  await see(plan, "Deploy this plan");
  await press("Deploy this plan");
  await see(deploy("build 2"), /^Live$/);
  await tab("Overview");
  await see("Services", /^db$/);
  await look("stack");
  assert.match(await visit(), /^:1\b/);
  await act("Restart");
  assert.match(await visit(), /^:2\b/);
  await tab("Data");
  await see("Volume", "replicating");
  await look("stack-data");
  await tab("Settings");
  await act("Remove: The app", { "Delete its data too": true, "Type the app's name": "counted" });
  assert.deepEqual(errors, []);
});
