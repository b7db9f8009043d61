// Creates an app with a database and a variable, breaks it, finds the cause, and rolls back. The arguments are those
// of apps.mjs, and then an admin token and an empty folder.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { markup, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures, token, folder] = process.argv.slice(4);
const app = "journey";
const server = `import http.server, os, sqlite3, traceback
db = sqlite3.connect(os.environ["DATABASE_PATH"], isolation_level=None)
db.execute("create table if not exists visits (id integer primary key)")

class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            status, text = 200, os.environ["GREETING"]
            if self.path == "/visit":
                text += f" {db.execute('insert into visits default values').lastrowid}"
        except Exception:
            traceback.print_exc()
            status, text = 500, "broken"
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

http.server.HTTPServer(("", int(os.environ["PORT"])), Page).serve_forever()
`;

async function git(...words) {
  const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_TERMINAL_PROMPT: "0" };
  const settings = ["-c", "user.email=a@example.org", "-c", "user.name=a", "-c", "http.proxy="];
  return (await promisify(execFile)("git", [...settings, ...words], { cwd: folder, env })).stdout.trim();
}

async function commit(author, subject, files) {
  Object.entries(files).forEach(([name, text]) => writeFileSync(`${folder}/${name}`, text));
  await git("add", ".");
  await git("commit", "--author", `${author} <a@example.org>`, "-m", subject);
  return (await git("rev-parse", "HEAD")).slice(0, 7);
}

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1366, height: 768 } });
  const { card, see, dialog, press, follow, tab, fill, act, look, lookAtTabs, deploy, head } = stepsOf(page, pictures);
  const main = page.locator("main");
  const visitor = await newPage();
  const visit = async () => {
    const response = await visitor.goto(`${await head.getByRole("link", { name: /^http/ }).textContent()}/visit`);
    return response.ok() ? response.text() : response.status();
  };

  await page.goto(address);
  await page.waitForSelector(".page[data-state=ready]");
  await look("first-page");
  await follow(/New app|Git repository/);
  await look("new-git");
  await follow("Git push");
  await fill({ Name: app, Database: { choice: "SQLite" }, Public: true, Variables: "GREETING=canary" }, main);
  await see(head, "Not deployed yet");
  const remote = new URL((await card("Deploy with Git").locator("pre").textContent()).match(/http\S+/)[0]);
  const push = () => git("push", Object.assign(remote, { username: "me", password: token }).href, "main");
  await follow("Apps", head);
  await follow(new RegExp(`^${app}$`));
  await tab("Variables");
  await see("Variables", "GREETING");
  await lookAtTabs("empty");

  await git("init", "-b", "main");
  const good = await commit("Ada Lovelace", "Count the visitors",
    { "server.py": server, "Procfile": "web: python3 -u server.py\n" });
  await push();
  await see(head, "Running");
  await see(deploy(good), /^Live$/);
  assert.equal(await visit(), "canary 1");
  for (const part of [head.getByText("Running"), head.getByRole("link", { name: /^http/ }), deploy(good)]) {
    const { y, height } = await part.boundingBox();
    assert.ok(y >= 0 && y + height <= 768 && await page.evaluate(() => scrollY === 0), `${part} needs scrolling`);
  }

  // This commit starts, and fails each request.
  const bad = await commit("Grace Hopper", `Rename ${markup}`, { "server.py": server.replace("GREETING", "GREETNG") });
  await push();
  await see(deploy(bad), /^Live$/);
  assert.equal(await visit(), 500);
  await tab("Logs");
  await page.getByLabel("Search").fill("keyerror");
  await page.keyboard.press("Enter");
  await see("Logs", "KeyError: 'GREETNG'");
  await look("cause");

  await tab("Deploys");
  await see(deploy(bad), "Grace Hopper");
  await press(`Roll back: ${good}, version 1`);
  await look("rollback");
  await fill();
  await see(deploy(good), /^Live$/);
  assert.equal(await visit(), "canary 2");
  assert.equal(await deploy(good).getByRole("button", { name: /^Redeploy/ }).count(), 0);
  await lookAtTabs("running");

  // This one builds until it is cancelled, and the next one does not start.
  const slow = await commit("Ada Lovelace", "Compile the assets",
    { "app.conf": 'build = "echo compiling; sleep 999"' });
  const cancelled = assert.rejects(push());
  await see(deploy(slow), "Building");
  await lookAtTabs("busy");
  await follow(`Log: ${slow}`);
  await see(page.getByRole("log"), /^compiling/m);
  await look("busy-build");
  await press(`Cancel: ${slow}, build 3`);
  await cancelled;
  const broken = await commit("Grace Hopper", "Use a library", { "app.conf": "", "server.py": "import no_such_one" });
  await assert.rejects(push());
  await tab("Overview");
  await see(deploy(broken), /^Failed$/);
  await see(deploy(good), /^Live$/);
  await lookAtTabs("failed");
  await follow(`Log: ${broken}`);
  await see(page.getByRole("log"), "No module named 'no_such_one'");
  await look("failed-build");
  await page.reload();
  await see(page.getByRole("log"), "No module named 'no_such_one'");
  await page.goBack();
  await card("Last deploy").waitFor();

  await tab("Variables");
  await press("Edit: GREETING");
  await look("variable");
  await fill({ "New value": "canary again" });
  await dialog.waitFor({ state: "detached" });
  assert.equal(await visit(), "canary again 3");
  assert.ok(!(await page.content()).includes("canary"));

  await tab("Settings");
  await act("Make private: Public");
  assert.equal(await visit(), 403);
  await act("Make public: Public");
  assert.equal(await visit(), "canary again 4");
  await act("Change: Outbound access", { "Outbound access": { choice: "Nothing" } });
  await see("Access", /^Nothing$/);
  await tab("Deploys");
  await see(deploy(good).first(), "version 1 with other settings");
  await see(deploy(good).first(), /^Live$/);
  await tab("Settings");

  // The address of a removed app must not show another app.
  await act("Remove: The app", { "Delete its data too": true, "Type the app's name": app });
  await page.waitForURL("**/apps");
  await page.goBack();
  await see(main, `There is no app named ${app}`);
});
