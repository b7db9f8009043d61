// Checks that pages lose and expose nothing unasked, and keep the user's place. The arguments are those of apps.mjs,
// and then the name of a removed app that has left a database, and that of a public app with two versions.
import assert from "node:assert/strict";
import { stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures, removed, app] = process.argv.slice(4);

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 800 } });
  const { errors, card, see, dialog, press, follow, tab, fill, act, look, deploy, head, open, ready } =
    stepsOf(page, pictures);
  const main = page.locator("main");
  const valueOf = label => dialog.getByLabel(label, { exact: true }).inputValue();
  await page.goto(address);
  await ready();

  // What a removed app has left is visible, and no form hands it to a new app.
  await open("/apps");
  await see(page.locator(".app-row", { hasText: removed }), "Its data is kept");
  await open("/new/push");
  await fill({ Name: removed }, main);
  await see(main, "A removed app has left its database");
  await open(`/apps/${removed}`);
  await follow("Download or delete it");
  await look("kept-data");
  const [download] = await Promise.all([page.waitForEvent("download"), press("Download")]);
  assert.match(String((await (await download.createReadStream()).toArray())[0]), /^SQLite format 3/);
  await act("Delete the data", { "Type the app's name": removed });
  await page.waitForURL("**/apps");
  await open(`/apps/${removed}`);
  await see(main, `There is no app named ${removed}`);

  // Creating never replaces, a refused form leaves nothing, and a form shows all that it can change.
  await open("/new/push");
  await main.getByText("More options").filter({ visible: true }).press("Enter");
  await fill({ "Name": "drafted", "Public": false, "Variables": "A=1", "Flags": "no-such-flag" }, main);
  await see(main, "the flags of a build");
  await open("/apps/drafted");
  await see(main, "There is no app named drafted");
  await open("/new/push");
  await main.getByText("More options").filter({ visible: true }).press("Enter");
  await fill({ "Name": "drafted", "Public": false, "Outbound access": "none" }, main);
  await see("Deploy with Git", "git push quil HEAD:");
  await tab("Settings");
  await press("Change: Flags");
  assert.equal(await valueOf("Flags"), "--private\n--outbound=none");
  await fill({ Flags: "database" });
  await see("Source", "--database --private --outbound=none");
  await open("/new/push");
  await fill({ Name: "drafted" }, main);
  await see(main, "The app drafted exists");
  await open("/apps/drafted/settings");
  await act("Discard: The draft");

  await open(`/apps/${app}/settings`);
  await act("Make private: Public");
  await press("Add a domain");
  await fill({ Domain: "shop" });
  await see(dialog, "a full name");
  await page.keyboard.press("Escape");
  await tab("Deploys");
  await act("Roll back: version 1");
  await see(deploy("version 1 with other settings"), /^Live$/);
  await see(head, "Private");

  // A change that would discard the app's files needs a consent of its own.
  const error = { message: "that would discard /app/notes", hint: "repeat this with --discard-files" };
  await page.route(/\/disable$/, route => route.fulfill({ status: 409, json: { error } }));
  await tab("Settings");
  await press("Disable: Stop serving");
  await fill();
  await press("Keep them");
  await see(dialog, "would discard /app/notes");
  await fill();
  await press("Discard the files");
  await see(head, "Disabled");

  // A dialog ends with its app.
  await tab("Variables");
  await press("Add variables");
  const other = await newPage({ context: page.context() });
  await other.goto(page.url().replace("variables", "settings"));
  await stepsOf(other, "").act("Remove: The app", { "Type the app's name": app });
  await other.close();
  await see(page, `The app ${app} was removed meanwhile`);
  assert.equal(await dialog.count(), 0);

  await open("/services");
  await act("new queue", { name: "care-dead" });
  await act("new queue", { "name": "care", "dead-letter queue": "care-dead", "maximum receives": "3" });
  await press("new queue");
  await fill({ name: "care" });
  await see(dialog, "The queue care exists");
  await page.keyboard.press("Escape");
  for (const [before, change] of [["3", { "visibility, seconds": "7" }], ["3", { "maximum receives": "9" }], ["9"]]) {
    await press("change: care");
    assert.deepEqual([await valueOf("dead-letter queue"), await valueOf("maximum receives")], ["care-dead", before]);
    await fill(change);
    await dialog.waitFor({ state: "detached" });
  }

  await open("/query");
  await page.getByLabel("SPARQL").fill("ASK {}");
  await press("Graphs");
  await page.reload();
  await press("Previous query");
  assert.equal(await page.getByLabel("SPARQL").inputValue(), "ASK {}");
  for (const [update, answer, result] of [
    ['INSERT DATA { <urn:a> <urn:b> "delete" }', undefined, "1 inserted"], ["DELETE WHERE { <urn:a> ?p ?o }", "Cancel"],
    ["DELETE WHERE { <urn:a> ?p ?o }", "Run the update", "1 deleted"],
  ]) {
    await page.getByLabel("SPARQL").fill(update);
    await press("Run");
    if (answer) await press(answer, dialog);
    await see("Result", result ?? "1 inserted");
    await dialog.waitFor({ state: "detached" });
  }

  // An update keeps the focus and the selection, although rows arrive above them.
  await open("/earnings");
  const link = card("Payments").getByRole("link").first();
  await link.focus();
  const frame = await page.evaluate(() => {
    getSelection().selectAllChildren(document.activeElement);
    return document.activeElement.textContent;
  });
  await card("Payments").locator("tbody tr:first-child", { hasNot: page.locator(":focus") }).waitFor();
  assert.deepEqual(await page.evaluate(() => [document.activeElement.textContent, `${getSelection()}`.trim()]),
    [frame, frame]);

  await open("/actors");
  await page.getByLabel("filter").fill("StorageProver");
  await page.locator(".tree tbody a").first().press("Enter");
  await page.reload();
  await see("Actor", "challenges proved");
  const { y } = await card("Actor").boundingBox();
  assert.ok(y >= 0 && y < 600, "the actor's state is out of sight");
  await page.getByLabel("filter").fill("qa/master");
  await page.locator(".tree tbody tr", { hasText: "TopicActor" }).getByRole("link").first().press("Enter");
  await see("Actor", "awaiting a verdict");
  assert.deepEqual(errors, []);
});
